"""Enqueues plain, delayed and dependent jobs. The workers import `run` from here."""
import os
import random
import time
from datetime import timedelta

from redis import Redis, RedisError
from rq import Queue, Retry, get_current_job  # type: ignore[import]


def run(seconds: float) -> None:
    time.sleep(seconds)
    job = get_current_job()
    job.connection.sadd("done", job.id)


def enqueue(queue: Queue, kind: str, parent: str | None = None) -> str:
    name = f"{kind}-{random.getrandbits(32):08x}"
    options = {"job_id": name, "retry": Retry(max=100), "result_ttl": -1, "depends_on": parent}
    if kind == "delayed":
        queue.enqueue_in(timedelta(seconds=2), "jobs.run", random.random() / 2, **options)
    else:
        queue.enqueue("jobs.run", random.random() / 2, **options)
    print("@acked jobs", name, flush=True)
    return name


def main() -> None:
    queue = Queue(connection=Redis.from_url(os.environ["RQ_REDIS_URL"]))
    while True:
        kind = random.choice(["plain", "delayed", "parent"])
        try:
            name = enqueue(queue, kind)
            if kind == "parent":
                enqueue(queue, "child", name)
        except RedisError as error:
            print("not enqueued:", error, flush=True)
        time.sleep(1)


if __name__ == "__main__":
    main()
