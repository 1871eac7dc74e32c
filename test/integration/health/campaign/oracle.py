"""Decides with kazoo whether the five claims hold. It shares no code with the product.

Unlike a check, it knows every host, writes through each, and reads all their data.
Usage: oracle.py LEADER_SERVES HOST...   (yes or no; every host listens on port 2181)
Prints JSON: `claims` (true, false, or null if there is nothing to judge), the `pace` of writes, the
`blamed` hosts (counted from 1) and what each host said.
"""
import hashlib, json, logging, os, re, socket, sys, time, uuid
from concurrent.futures import ThreadPoolExecutor
from statistics import median
from kazoo.client import KazooClient

logging.disable(logging.CRITICAL)
SECONDS = 4
# Between these medians, either verdict is defensible.
FAST_MS, SLOW_MS = 100, 400
leader_serves, hosts = sys.argv[1] == 'yes', sys.argv[2:]
clients = {}


def attempt(action):
    try:
        return action()
    except Exception:
        return None


def ask_mode(host):
    # A server that keeps failing to join closes all connections each time, and answers in between.
    for _ in range(10):
        try:
            with socket.create_connection((host, 2181), SECONDS) as link:
                link.sendall(b'srvr')
                reply = link.makefile().read()
        except ConnectionRefusedError:
            return 'down'
        except ConnectionError:
            continue
        except OSError:
            break
        if reply:
            mode = re.search(r'^Mode: (.*)', reply, re.M)
            return mode[1] if mode else 'not serving'
    return 'silent'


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


def median_ms(request):
    times = []
    for _ in range(3):
        # Without a pause, all requests could fit into one time slice of a throttled server.
        time.sleep(0.15)
        start = time.monotonic()
        request().get(timeout=SECONDS)
        times.append(1000 * (time.monotonic() - start))
    return round(median(times))


def measure(host):
    """Times writes. If they are slow, it also times reads, which involve no other server."""
    zk, server = clients[host], seen[host]
    if server['mark']:
        server['writeMs'] = median_ms(lambda: zk.set_async(server['mark'], b''))
        if server['writeMs'] >= SLOW_MS:
            server['readMs'] = median_ms(lambda: zk.exists_async('/'))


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
list(pool.map(lambda host: attempt(lambda: measure(host)), clients))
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
    and all(server['mode'] != 'standalone' for server in servers)
    and all(marks <= set(server['marks']) for server in readable) if readable else None,
    'all-present': not others and len(leaders) <= 1 and len(ids) == len(readable)
    and any(len(members) == len(hosts) for members in lists),
    'same-data': len({server['hash'] for server in readable}) == 1 if readable else None,
    'serving': all(server['mode'] == 'down' for server in others) if readable else False,
    'commits': bool(marks),
}
timed = [server for server in servers if 'writeMs' in server]
times = [server['writeMs'] for server in timed]
pace = 'fast' if times and max(times) < FAST_MS else 'slow' if times and min(times) >= SLOW_MS else 'unclear'


def is_odd(server):
    """Whether it shares its ID, or is not with the majority about the data, members or marks."""
    view = lambda one: (one['hash'], one['members'], marks & set(one['marks']))
    return (2 * sum(view(one) == view(server) for one in readable) <= len(readable)
            or sum(one['id'] == server['id'] for one in readable) > 1)


suspects = others + list(filter(is_odd, readable))
if pace == 'slow':
    suspects += [server for server in timed if server.get('readMs', 0) >= SLOW_MS] or servers
blamed = [n for n, server in enumerate(servers, 1) if any(server is one for one in suspects)]
keys = ('mode', 'id', 'count', 'hash', 'writeMs', 'readMs')
brief = [{key: server.get(key) for key in keys} for server in servers]
print(json.dumps({'claims': claims, 'pace': pace, 'blamed': blamed, 'servers': brief}), flush=True)
# kazoo's threads would keep waiting for servers that hang.
os._exit(0)
