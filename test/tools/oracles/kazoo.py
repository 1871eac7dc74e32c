"""A ZooKeeper client for tests that shares no code with the extension.

Reads one JSON request per line, {"id", "method", "args"}, and replies with one line, either
{"id", "result"} or {"id", "error": {"name", "message"}}. Requests run sequentially. Bytes and
large integers are encoded as {"$bytes": base64} and {"$int": "digits"}. When stdin closes, it
closes its session and exits.
"""

import base64
import json
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import NoNodeError, NotEmptyError
from kazoo.security import (ACL, CREATOR_ALL_ACL, OPEN_ACL_UNSAFE, READ_ACL_UNSAFE, Id,
                            Permissions)

NAMED_ACLS = {'open': OPEN_ACL_UNSAFE, 'creator': CREATOR_ALL_ACL, 'read': READ_ACL_UNSAFE}
LETTERS = {'c': Permissions.CREATE, 'd': Permissions.DELETE, 'r': Permissions.READ,
           'w': Permissions.WRITE, 'a': Permissions.ADMIN}
SAFE_INT = 2 ** 53
# Maximum requests in flight: enough to keep the server busy while memory stays bounded.
WINDOW = 1000


def decode(value):
    if isinstance(value, dict):
        if '$bytes' in value:
            return base64.b64decode(value['$bytes'])
        if '$int' in value:
            return int(value['$int'])
        return {key: decode(item) for key, item in value.items()}
    return [decode(item) for item in value] if isinstance(value, list) else value


def encode(value):
    if isinstance(value, bytes):
        return {'$bytes': base64.b64encode(value).decode()}
    if isinstance(value, ACL):
        perms = ''.join(letter for letter, bit in LETTERS.items() if value.perms & bit)
        return {'scheme': value.id.scheme, 'id': value.id.id, 'perms': perms}
    if isinstance(value, int) and abs(value) >= SAFE_INT:
        return {'$int': str(value)}
    if hasattr(value, '_asdict'):
        value = value._asdict()
    if isinstance(value, dict):
        return {key: encode(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [encode(item) for item in value]
    if value is None or isinstance(value, (str, bool, int, float)):
        return value
    return str(value)


def to_acl(spec):
    if spec is None or isinstance(spec, str):
        return NAMED_ACLS[spec] if spec else None
    return [ACL(sum(LETTERS[letter] for letter in entry['perms']), Id(entry['scheme'], entry['id']))
            for entry in spec]


class Session:
    """The methods a test can call; any other name is a method of KazooClient itself."""

    def __init__(self, hosts, timeout, auth, read_only):
        # kazoo's handshake timeout is the session timeout divided by the number of hosts. A server
        # that just restarted may never reply (about 1 in 400 times on 3.8.0), so list a single host
        # three times to retry before the session expires.
        servers, slash, chroot = hosts.partition('/')
        if ',' not in servers:
            servers = ','.join([servers] * 3)
        self.client = KazooClient(hosts=servers + slash + chroot, timeout=timeout, read_only=read_only,
                                  auth_data=[tuple(pair) for pair in auth])
        self.events = []
        self.client.start(timeout=15)

    def create(self, path, data, acl, **options):
        return self.client.create(path, data, acl=to_acl(acl), **options)

    def create_many(self, prefix, count, data):
        for start in range(0, count, WINDOW):
            numbers = range(start, min(start + WINDOW, count))
            pending = [self.client.create_async('%s%06d' % (prefix, n), data) for n in numbers]
            for result in pending:
                result.get()

    def delete(self, path, version, recursive):
        if recursive:
            self.delete_tree(path)
        else:
            self.client.delete(path, version=version)

    def delete_tree(self, path):
        """Like kazoo's recursive delete, but pipelined. Ignores znodes that are already gone."""
        try:
            children = self.client.get_children(path)
        except NoNodeError:
            return
        base = path.rstrip('/')
        for start in range(0, len(children), WINDOW):
            paths = ['%s/%s' % (base, name) for name in children[start:start + WINDOW]]
            pending = [(child, self.client.delete_async(child)) for child in paths]
            for child, result in pending:
                try:
                    result.get()
                except NotEmptyError:
                    self.delete_tree(child)
                except NoNodeError:
                    pass
        self.client.delete(path)

    def set_acls(self, path, acl, version):
        return self.client.set_acls(path, to_acl(acl), version=version)

    def call(self, method, positional, named):
        return getattr(self.client, method)(*positional, **named)

    def session_id(self):
        # A decimal string keeps all 64 bits in every case.
        return str(self.client.client_id[0])

    def watch(self, path):
        """Sets one-time data and child watches, and buffers their events for `take_events`."""
        note = lambda event: self.events.append({'type': event.type, 'path': event.path})
        self.client.exists(path, watch=note)
        if self.client.exists(path):
            self.client.get_children(path, watch=note)

    def take_events(self):
        taken, self.events = self.events, []
        return taken

    def close(self):
        self.client.stop()
        self.client.close()


def main():
    session = None
    for line in sys.stdin:
        request = json.loads(line)
        answer = {'id': request['id']}
        try:
            args = decode(request['args'])
            if request['method'] == 'connect':
                session = Session(**args)
                result = None
            elif hasattr(Session, request['method']):
                result = getattr(session, request['method'])(**args)
            else:
                result = getattr(session.client, request['method'])(**args)
            answer['result'] = encode(result)
        except Exception as error:  # report every failure to the caller
            answer['error'] = {'name': type(error).__name__, 'message': str(error)}
        print(json.dumps(answer), flush=True)
    if session:
        session.close()


main()
