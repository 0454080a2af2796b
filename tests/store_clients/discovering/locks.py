"""locks.py PORT HOST...: takes locks with redis-py. discovery_test.py describes the output."""

import itertools
import os
import sys
import threading
import time

import recipes
import redis
import redis_py
from redis.cluster import ClusterNode

PORT, HOSTS = int(sys.argv[1]), sys.argv[2:]


def by_recipe(store, key):
    token, _ = recipes.acquire(store, key, 10_000)
    recipes.release(store, key, token)


def by_library(store, key):
    with store.lock(key, timeout=10, blocking=False):
        pass


def repeat(name, store, lock):
    for number in itertools.count():
        try:
            lock(store, f"{name}{number}")
            os.write(1, f"{name}: ok\n".encode())
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            os.write(1, f"{name}: failed {error!r}\n".encode())
        time.sleep(0.05)


sentinel = redis_py.connect(HOSTS, "secret", PORT + 1)
cluster = redis.RedisCluster(startup_nodes=[ClusterNode(host, PORT) for host in HOSTS], password="secret",
                             socket_timeout=2, socket_connect_timeout=1, dynamic_startup_nodes=False)  # fmt: skip
threading.Thread(target=repeat, args=("redis-py, Sentinel", sentinel, by_recipe)).start()
threading.Thread(target=repeat, args=("redis-py, Cluster", cluster, by_library)).start()
