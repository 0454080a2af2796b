"""Two queues in one file: the consumer runs the tasks of `huey`, and those of `backlog` wait until the end."""
import os
import random
import sqlite3
import time

from huey import SqliteHuey  # type: ignore[import]

huey = SqliteHuey("work", filename="huey.db", fsync=True)
backlog = SqliteHuey("backlog", filename="huey.db", fsync=True)


def run(name: str) -> str:
    os.write(1, f"@once runs {name}\n".encode())
    time.sleep(random.random() / 2)
    return name


run_now = huey.task()(run)
run_later = backlog.task()(run)


def send() -> None:
    results = []
    while True:
        name = f"{random.getrandbits(32):08x}"
        try:
            run_later(name)
            print("@acked waiting", name, flush=True)
            results.append(run_now.schedule((name,), delay=random.choice([0, 0, 2])))
            for result in [result for result in results if result.get(preserve=True)]:
                print("@acked results", result.id, flush=True)
                results.remove(result)
        except sqlite3.Error as error:
            print("error:", error, flush=True)
        time.sleep(0.4)


def read() -> None:
    run_now.schedule((f"last-{random.getrandbits(32):08x}",), delay=1).get(blocking=True, timeout=20)
    print("@has waiting", *(task.args[0] for task in backlog.pending()))
    print("@has results", *huey.all_results())
