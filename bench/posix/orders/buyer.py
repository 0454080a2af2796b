"""Places about two orders a second."""

import random
import time
import uuid

import requests

while True:
    name = uuid.uuid4().hex
    try:
        requests.put(f"http://web:8000/orders/{name}", timeout=2).raise_for_status()
        print("@acked orders", name)
    except requests.RequestException as error:
        print("failed:", type(error).__name__)
    time.sleep(random.random())
