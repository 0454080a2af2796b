"""Adds random values to a set in Redis, and reports those that were acknowledged."""

import time
import uuid

import redis

server = redis.Redis("db", socket_timeout=2)
while True:
    value = uuid.uuid4().hex
    try:
        server.sadd("s", value)
        print("@acked payments", value, flush=True)
    except redis.RedisError:
        pass
    time.sleep(0.3)
