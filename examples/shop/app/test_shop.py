"""An ordinary integration test, which knows nothing of Piccolo."""

import json
import time
import urllib.request
import uuid

import pytest


def call(method: str, path: str, body: bytes | None = None) -> bytes:
    """Retries, as the shop's real clients do."""
    request = urllib.request.Request(f"http://web:8000{path}", body, {"Content-Type": "application/json"}, method=method)
    for _ in range(5):
        try:
            with urllib.request.urlopen(request, timeout=1) as reply:
                return bytes(reply.read())
        except OSError:
            time.sleep(0.5)
    raise ConnectionError(f"{method} {path} keeps failing")


@pytest.mark.parametrize("cents", range(100, 1100, 100))
def test_an_order_is_paid(cents: int) -> None:
    path = f"/orders/order-{uuid.uuid4().hex[:8]}"
    call("PUT", path, json.dumps({"cents": cents}).encode())
    for _ in range(10):
        time.sleep(0.5)
        if json.loads(call("GET", path))["paid"]:
            return
    pytest.fail("the order is not paid", pytrace=False)
