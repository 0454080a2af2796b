"""Payments. BUG=twice records the idempotency key after the commit."""
# The linters run without Flask.
# mypy: disable-error-code="import"
import os
from contextlib import closing
from typing import Any

import psycopg2
from flask import Flask, request

HAS_BUG = os.environ["BUG"] == "twice"
REMEMBER = "INSERT INTO idempotency VALUES (%s) ON CONFLICT DO NOTHING"


def connect() -> Any:
    return closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3))


def health() -> str:
    with connect() as db:
        db.cursor().execute("SELECT 1 FROM accounts")
    return "ok"


def pay() -> tuple[dict[str, str], int]:
    key = request.headers["Idempotency-Key"]
    payment: Any = request.get_json()
    source, destination, amount = payment["src"], payment["dst"], payment["amount"]
    with connect() as db:
        cursor = db.cursor()
        if HAS_BUG:
            cursor.execute("SELECT 1 FROM idempotency WHERE key = %s", [key])
            is_duplicate = cursor.rowcount == 1
        else:
            cursor.execute(REMEMBER, [key])
            is_duplicate = cursor.rowcount == 0
        if is_duplicate:
            return {"status": "duplicate"}, 200
        cursor.execute("SELECT id, balance FROM accounts WHERE id IN (%s, %s) ORDER BY id FOR UPDATE", [source, destination])
        for account, balance in cursor.fetchall():
            balance += amount if account == destination else -amount
            cursor.execute("UPDATE accounts SET balance = %s WHERE id = %s", [balance, account])
        cursor.execute("INSERT INTO ledger (key, src, dst, amount) VALUES (%s, %s, %s, %s)", [key, source, destination, amount])
        db.commit()
        if HAS_BUG:
            cursor.execute(REMEMBER, [key])
            db.commit()
    return {"status": "paid"}, 201


app = Flask(__name__)
app.add_url_rule("/health", view_func=health)
app.add_url_rule("/payments", view_func=pay, methods=["POST"])
