"""The longest time that a node with many keys is busy before it answers a PING, and its memory for each key.

It is measured as the CPU time of the node's thread, because on a shared machine the clients also wait for other programs.
The result is the median of several periods: when the host stops a virtual machine, that counts as CPU time there.
"""

import socket
import subprocess
import time
from pathlib import Path

import load

NO_SNAPSHOTS = 2 << 30  # a log that does not become so long
SNAPSHOTS = 16 << 20  # one after the other


def fill(server, keys, *value_and_options):
    """Gives the bytes of memory for each key."""
    before = server.memory()
    words = ["SET", "key:__rand_int__", *(value_and_options or ["v" * load.VALUE_BYTES])]
    load.output_of("redis-benchmark", "-p", server.port, "-n", keys, "-P", 200, "-r", 1_000_000_000, *words)
    count = load.output_of("redis-cli", "-p", server.port, "DBSIZE")
    return (server.memory() - before) / int(count)


def busiest_thread(pid):
    """Its file with the CPU time in ns."""
    files = Path(f"/proc/{pid}/task").glob("*/schedstat")
    return max(files, key=lambda file: int(file.read_text(encoding="ascii").split()[0]))


def longest_pause(server, seconds):
    """In ms, while other clients write."""
    writer = ["redis-benchmark", "-p", server.port, "-t", "set", "-c", 4, "-P", 16, "-d", load.VALUE_BYTES]
    writer += ["-r", 1_000_000_000, "-n", 1_000_000_000]
    with subprocess.Popen([str(word) for word in writer], stdout=subprocess.DEVNULL) as writing:
        longest = longest_ping(server, seconds)
        writing.terminate()
    return longest


def longest_expiry_pause(server, keys, seconds):
    """In ms, while keys with the same deadline expire. They must be written within `seconds`."""
    deadline = time.time() + seconds
    words = ["redis-benchmark", "-p", server.port, "-n", keys, "-P", 200, "-r", 1_000_000_000, "SET", "key:__rand_int__"]
    load.output_of(*words, "x", "PXAT", int(1000 * deadline))
    if time.time() > deadline - 0.5:
        raise SystemExit(f"store: writing {keys} keys took more than {seconds} s")
    time.sleep(deadline - 0.5 - time.time())
    longest = 0
    while "used_memory:0" not in load.output_of("redis-cli", "-p", server.port, "INFO", "memory").split():
        longest = max(longest, longest_ping(server, 1))
    return longest


def longest_ping(server, seconds):
    with (
        busiest_thread(server.processes[0].pid).open("rb", buffering=0) as busy,
        socket.create_connection(("127.0.0.1", server.port)) as client,
    ):

        def cpu_ns():
            busy.seek(0)
            return int(busy.read().split()[0])

        longest = 0
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            before = cpu_ns()
            client.sendall(b"PING\r\n")
            client.recv(100)
            longest = max(longest, cpu_ns() - before)
    return longest / 1e6
