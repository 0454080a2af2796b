"""Pays the queued orders. An order stays in `paying` until it is paid, so that a crash cannot lose it."""

import json
import os

import psycopg2
import redis

queue = redis.Redis.from_url(os.environ["REDIS_URL"])
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True

while True:
    message = queue.lindex("paying", -1) or queue.brpoplpush("orders", "paying", timeout=2)
    if message:
        order = json.loads(message)
        db.cursor().execute("INSERT INTO payments (order_id, cents) VALUES (%s, %s)", [order["id"], order["cents"]])
        queue.lrem("paying", 1, message)
