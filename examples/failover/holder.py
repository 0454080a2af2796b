"""Takes a lock whose lease outlasts the run, and counts its holders. No two may get the same number."""

import time
import uuid

import redis
from redis.sentinel import Sentinel

ACQUIRE = """
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'EX', 3600) then return redis.call('INCR', KEYS[2]) end
if redis.call('GET', KEYS[1]) == ARGV[1] then return tonumber(redis.call('GET', KEYS[2])) end
"""
RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end"

sentinel = Sentinel([(host, 26379) for host in ("n1", "n2", "n3")], socket_timeout=1)
store = sentinel.master_for("mymaster", password="secret")


def run(script: str, token: str) -> object:
    while True:
        try:
            return store.eval(script, 2, "lock", "holders", token)
        except redis.RedisError:
            time.sleep(0.1)


while True:
    own = uuid.uuid4().hex
    if number := run(ACQUIRE, own):
        print("@enter lock")
        print("@once holder", number)
        time.sleep(1)
        print("@leave lock")
        run(RELEASE, own)
    time.sleep(0.3)
