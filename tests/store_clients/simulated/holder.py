"""Takes the lock, and then announces its fencing number, which its own subscription must hear of."""

import os
import threading
import time

import recipes
from redis_py import connect

LEASE = 3
ROUNDS_UNTIL = time.monotonic() + 25
MEMBERS = ["n1", "n2", "n3"]
heard = threading.Condition()
latest = 0


def follow():
    global latest
    for value in recipes.follow_setting(connect(MEMBERS, "secret"), "redis-py"):
        with heard:
            latest = int(value or 0)
            heard.notify()


def announce(store, fence):
    while not recipes.replace_setting(store, "redis-py", recipes.read_setting(store, "redis-py")[1], fence):
        pass
    with heard:
        heard.wait_for(lambda: latest >= fence)


def main():
    store = connect(MEMBERS, "secret")
    threading.Thread(target=follow, daemon=True).start()
    rounds = 0
    while time.monotonic() < ROUNDS_UNTIL or rounds == 0:
        asked = time.monotonic()
        if lock := recipes.acquire(store, "lock", 1000 * LEASE):
            token, fence = lock
            print("@once fences", fence)
            if time.monotonic() < asked + LEASE / 2:
                print("@rises fence", fence)
            recipes.release(store, "lock", token)
            announce(store, fence)
            rounds += 1
        time.sleep(0.25)
    os._exit(0)


main()
