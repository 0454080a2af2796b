"""Makes payments, and retries each up to ten times with the same idempotency key."""
import random
import time
import uuid

import requests

while True:
    key = uuid.uuid4().hex[:8]
    source, destination = random.sample(range(1, 6), 2)
    body = {"src": source, "dst": destination, "amount": random.randint(1, 50)}
    for _ in range(10):
        try:
            requests.post("http://api:8000/payments", json=body, headers={"Idempotency-Key": key}, timeout=2).raise_for_status()
            print("@acked payments", key)
            break
        except requests.RequestException as error:
            print("retrying", key, type(error).__name__)
            time.sleep(0.5)
    time.sleep(random.random())
