"""Keeps three real RPC servers with TLS under twice their capacity and a cap on memory: soak.py SERVICE_OVERLOAD SECONDS

Two of them restart in turn. The third does not, so that its memory would show a leak."""

import resource
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

PROGRAM, SECONDS = sys.argv[1], int(sys.argv[2])
CAPACITY = 200  # calls in a second, as in overload.cpp
MEMORY_CAP = 128 << 20  # with the stacks of the threads
GROWTH_MAX_MIB = 4
RESTART_SECONDS = 5
NOT_EXECUTED = {"not_connected", "shutting_down", "overloaded"}


def resident_mib(process):
    return int(Path(f"/proc/{process.pid}/statm").read_text().split()[1]) * resource.getpagesize() / 2**20


class Node:
    def __init__(self, stack, directory):
        self.stack, self.directory = stack, directory
        # Keeps other programs from getting the port between two servers.
        holder = stack.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        self.port = holder.getsockname()[1]
        self.servers = [self.start("serve", "offload")]
        self.load = self.start("load", 2 * CAPACITY, SECONDS)

    def start(self, role, *words):
        output, log = (self.stack.enter_context(tempfile.TemporaryFile("w+")) for _ in range(2))
        process = self.stack.enter_context(subprocess.Popen(
            [PROGRAM, role, *map(str, (self.port, *words, self.directory))], stdout=output, stderr=log,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_CAP, MEMORY_CAP))))
        self.stack.callback(process.kill)
        process.output, process.log = output, log
        return process

    def restart(self):
        self.servers[-1].terminate()
        self.servers.append(self.start("serve", "offload"))

    def check(self):
        calls = dict(map(str.split, lines_of(self.load)))
        self.servers[-1].terminate()
        executions = Counter(line for each in self.servers for line in lines_of(each))
        outcomes = Counter(calls.values())
        print(f"{len(self.servers) - 1} restarts: {dict(outcomes)}")
        assert len(calls) == 2 * CAPACITY * SECONDS, "calls are missing"
        assert set(outcomes) <= {"ok", "timed_out", *NOT_EXECUTED}, "a call was reset"
        assert outcomes["ok"] and outcomes["timed_out"] + outcomes["overloaded"], "the server did no work, or was not overloaded"
        for call, outcome in calls.items():
            allowed = {1} if outcome == "ok" else {0} if outcome in NOT_EXECUTED else {0, 1}
            assert executions[call] in allowed, f"call {call} gave {outcome}, and was executed {executions[call]} times"


def lines_of(process):
    process.wait()
    process.output.seek(0)
    process.log.seek(0)
    assert process.returncode == 0, f"{process.args} exited with {process.returncode}:\n{process.log.read()}"
    return process.output.read().splitlines()


def main():
    with ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=node", "-out", "crt",
                        "-keyout", "key"], cwd=directory, check=True, capture_output=True)
        nodes = [Node(stack, directory) for _ in range(3)]
        watched = {"the lasting server": nodes[2].servers[0], "the client of one that restarts": nodes[0].load}
        samples = {name: [] for name in watched}
        for turn in range(SECONDS // RESTART_SECONDS - 1):
            time.sleep(RESTART_SECONDS)
            nodes[turn % 2].restart()
            for name, process in watched.items():
                samples[name].append(resident_mib(process))
        for node in nodes:
            node.check()
    for name, sizes in samples.items():
        first, second = max(sizes[:len(sizes) // 2]), max(sizes[len(sizes) // 2:])
        print(f"{name}: at most {first:.1f} MiB in the first half, and {second:.1f} in the second")
        assert second <= first + GROWTH_MAX_MIB, "memory grows"


if __name__ == "__main__":
    main()
