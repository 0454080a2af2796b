"""Ports for the real servers of tests, which run in parallel.

A server binds its ports some time after they were found free, and again after each restart. So a test also reserves them until
its process ends. The reservation is an abstract Unix socket, which the kernel removes by itself."""

import random
import socket
from contextlib import ExitStack

PORTS = range(10000, 30000)  # below the ephemeral ports, and above those of the demonstration and the manual
_reservations = ExitStack()


def free_ports(count, ports=PORTS):
    """Reserves `count` consecutive free ports, and returns the first."""
    starts = ports[:len(ports) - count + 1]
    for first in random.sample(starts, min(len(starts), 1000)):
        try:
            with ExitStack() as reserved:
                for port in range(first, first + count):
                    reserved.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0piccolo test port {port}")
                    socket.create_server(("127.0.0.1", port)).close()
                _reservations.enter_context(reserved.pop_all())
                return first
        except OSError:
            continue
    raise RuntimeError(f"found no {count} free ports in {ports}")
