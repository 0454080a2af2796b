"""client.py declare | write | read: a message that the broker has confirmed must stay in its queue."""

import itertools
import sys
import time

import pika  # type: ignore[import]

channel = pika.BlockingConnection(pika.ConnectionParameters("broker")).channel()


def declare() -> None:
    channel.queue_declare("entries", durable=True, arguments={"x-queue-type": "quorum"})


def write() -> None:
    channel.confirm_delivery()
    start = time.time_ns()
    for number in itertools.count():
        value = f"{start}-{number}"
        channel.basic_publish("", "entries", value, pika.BasicProperties(delivery_mode=2), mandatory=True)
        print("@acked entries", value)
        time.sleep(0.2)


def read() -> None:
    """Acknowledges nothing, so that a failed attempt takes no message from the next one."""
    while (body := channel.basic_get("entries")[2]) is not None:
        print("@has entries", body.decode())


{"declare": declare, "write": write, "read": read}[sys.argv[1]]()
