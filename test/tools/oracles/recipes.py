"""Runs kazoo's recipes against a server: a lock, an election, two queues and a party.

`recipes.py <host:port>` prints one JSON object with each recipe's result. The results are
deterministic.
"""

import json
import sys
import threading
import time

from kazoo.client import KazooClient

MEMBERS = 4
ROUNDS = 5
LIMIT = 60


def in_threads(work):
    threads = [threading.Thread(target=work, args=(n,)) for n in range(MEMBERS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(LIMIT)
    if any(thread.is_alive() for thread in threads):
        raise TimeoutError(work.__name__)


def lock(clients):
    """Increments a znode without version checks, so only the lock keeps the sum correct."""
    clients[0].create('/sum', b'0', makepath=True)

    def add(n):
        for _ in range(ROUNDS):
            with clients[n].Lock('/lock', 'member-%d' % n):
                value = int(clients[n].get('/sum')[0])
                clients[n].set('/sum', b'%d' % (value + 1))

    in_threads(add)
    return {'sum': int(clients[0].get('/sum')[0]), 'waiting': clients[0].get_children('/lock')}


def election(clients):
    """Each client becomes the leader once, one at a time."""
    leading, counts, leaders = [], [], []

    def lead(n):
        leading.append(n)
        counts.append(len(leading))
        leaders.append(n)
        time.sleep(0.01)
        leading.remove(n)

    in_threads(lambda n: clients[n].Election('/election', 'member-%d' % n).run(lead, n))
    return {'leaders': sorted(leaders), 'at once': max(counts)}


def queue(clients):
    source = clients[0].Queue('/queue')
    for n in range(10):
        source.put(b'%d' % n, priority=50 if n % 2 else 100)
    taken = [int(clients[1].Queue('/queue').get()) for _ in range(10)]
    return {'taken': taken, 'left': len(source)}


def locking_queue(clients):
    clients[0].LockingQueue('/locking').put_all([b'%d' % n for n in range(MEMBERS * ROUNDS)])
    taken = []

    def take(n):
        own = clients[n].LockingQueue('/locking')
        for _ in range(ROUNDS):
            taken.append(int(own.get(LIMIT)))
            own.consume()

    in_threads(take)
    return {'taken': sorted(taken), 'left': len(clients[0].LockingQueue('/locking'))}


def party(clients):
    parties = [client.Party('/party', 'member-%d' % n) for n, client in enumerate(clients)]
    for member in parties:
        member.join()
    joined = sorted(parties[0])
    parties[1].leave()
    clients[2].stop()
    after = sorted(parties[0])
    clients[2].start()
    return {'joined': joined, 'after': after}


def main():
    clients = [KazooClient(sys.argv[1]) for _ in range(MEMBERS)]
    for client in clients:
        client.start()
    done = {work.__name__: work(clients) for work in (lock, election, queue, locking_queue, party)}
    for client in clients:
        client.stop()
    print(json.dumps(done))


main()
