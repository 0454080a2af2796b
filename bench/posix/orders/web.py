"""Each request has its own connection, so PostgreSQL forks for it."""

import contextlib

import flask
import psycopg2

app = flask.Flask(__name__)


def execute(statement: str, *values: str) -> int:
    with contextlib.closing(psycopg2.connect("")) as connection, connection, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return int(cursor.rowcount)


@app.get("/orders")
def count_orders() -> str:
    return str(execute("SELECT id FROM orders"))


@app.put("/orders/<name>")
def add_order(name: str) -> str:
    return str(execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", name))
