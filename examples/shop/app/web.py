"""Takes orders, and says whether they are paid."""

import functools
import json
import os

import psycopg2
import redis
from flask import Flask, request

app = Flask(__name__)
queue = redis.Redis.from_url(os.environ["REDIS_URL"])


@functools.cache
def database() -> psycopg2.extensions.connection:
    db = psycopg2.connect(os.environ["DATABASE_URL"])
    db.autocommit = True
    return db


@app.put("/orders/<order_id>")
def place_order(order_id: str) -> tuple[str, int]:
    queue.lpush("orders", json.dumps({"id": order_id, "cents": json.loads(request.data)["cents"]}))
    return "queued", 202


@app.get("/orders/<order_id>")
def show_order(order_id: str) -> dict[str, bool]:
    if database().closed:
        database.cache_clear()
    with database().cursor() as cursor:
        cursor.execute("SELECT 1 FROM payments WHERE order_id = %s", [order_id])
        return {"paid": cursor.rowcount > 0}
