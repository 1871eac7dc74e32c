"""Decides with kazoo whether the five claims hold. It shares no code with the product.

Unlike a check, it knows every host, writes through each, and reads all their data.
Usage: oracle.py LEADER_SERVES HOST...   (yes or no; every host listens on port 2181)
Prints JSON: `claims` (true, false, or null if there is nothing to judge) and what each host said.
"""
import hashlib, json, logging, os, re, socket, sys, uuid
from concurrent.futures import ThreadPoolExecutor
from kazoo.client import KazooClient

logging.disable(logging.CRITICAL)
SECONDS = 4
leader_serves, hosts = sys.argv[1] == 'yes', sys.argv[2:]
clients = {}


def attempt(action):
    try:
        return action()
    except Exception:
        return None


def ask_mode(host):
    try:
        with socket.create_connection((host, 2181), SECONDS) as link:
            link.sendall(b'srvr')
            reply = link.makefile().read()
    except ConnectionRefusedError:
        return 'down'
    except OSError:
        return 'silent'
    mode = re.search(r'^Mode: (.*)', reply, re.M)
    return mode[1] if mode else 'not serving' if reply else 'silent'


def write(host):
    """Opens a session, and leaves a mark that every server of the same ensemble must show."""
    seen = {'mode': ask_mode(host)}
    if seen['mode'] in ('down', 'silent', 'not serving'):
        return seen
    zk = KazooClient(f'{host}:2181', timeout=30)
    if not zk.start_async().wait(SECONDS):
        return seen
    clients[host] = zk
    seen['id'] = zk.client_id[0] >> 56
    seen['mark'] = attempt(lambda: zk.create_async(f'/mark-{uuid.uuid4()}').get(timeout=SECONDS))
    return seen


def read(host):
    zk = clients[host]
    zk.sync_async('/').get(timeout=SECONDS)
    top = zk.get_children_async('/').get(timeout=SECONDS)
    config = zk.get_async('/zookeeper/config').get(timeout=SECONDS)[0].decode()
    paths = sorted(f'/{name}' for name in top if name.startswith('data-'))
    replies = [zk.get_async(path) for path in paths]
    values = [(data, stat.mzxid) for data, stat in (reply.get(timeout=SECONDS) for reply in replies)]
    return {
        'marks': [f'/{name}' for name in top if name.startswith('mark-')],
        'members': sorted(line for line in config.split() if line.startswith('server.')),
        'count': len(paths),
        'hash': hashlib.sha1(repr((paths, values)).encode()).hexdigest()[:8],
    }


def clean_up(host):
    if seen[host]['mark']:
        attempt(lambda: clients[host].delete_async(seen[host]['mark']).get(timeout=SECONDS))
        clients[host].stop()


pool = ThreadPoolExecutor(len(hosts))
seen = dict(zip(hosts, pool.map(write, hosts)))
for host, view in zip(clients, pool.map(lambda host: attempt(lambda: read(host)), clients)):
    seen[host].update(view or {})
attempt(lambda: list(pool.map(clean_up, clients, timeout=2 * SECONDS)))

servers = list(seen.values())
readable = [server for server in servers if 'hash' in server]
marks = {server['mark'] for server in servers if server.get('mark')}
leaders = [server for server in servers if server['mode'] in ('leader', 'standalone')]
others = [server for server in servers if 'hash' not in server]
# Followers that commit have a leader. If it takes no clients, it is the one host that is left.
# It must still answer srvr; a leader that is out of file descriptors deserves a warning.
has_quiet_leader = not leader_serves and bool(marks) and len(others) == 1 and (
    others[0] in leaders or not leaders) and others[0]['mode'] != 'silent'
if has_quiet_leader:
    others = []
lists = {tuple(server['members']) for server in readable}
ids = {server['id'] for server in readable}
claims = {
    'one-ensemble': len(leaders) <= 1 and len(lists) == 1
    and all(marks <= set(server['marks']) for server in readable) if readable else None,
    'all-present': not others and len(ids) == len(readable)
    and any(len(members) == len(hosts) for members in lists),
    'same-data': len({server['hash'] for server in readable}) == 1 if readable else None,
    'serving': all(server['mode'] == 'down' for server in others) if readable else False,
    'commits': bool(marks),
}
brief = [{key: server.get(key) for key in ('mode', 'id', 'count', 'hash')} for server in servers]
print(json.dumps({'claims': claims, 'servers': brief}), flush=True)
# kazoo's threads would keep waiting for servers that hang.
os._exit(0)
