"""What the benchmarks of existing programs share."""

import contextlib
import socket
from collections.abc import Iterable
from typing import NamedTuple


class CannotMeasure(Exception):
    pass


class Row(NamedTuple):
    name: str
    ours: float
    baseline: float
    goal: float


def free_ports(count: int) -> list[int]:
    ports = []
    with contextlib.ExitStack() as stack:
        for _ in range(count):
            ports.append(stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1])
    return ports


def print_rows(title: str, rows: Iterable[Row]) -> int:
    """Returns the exit code: 1 if a goal is missed."""
    missed = 0
    print(f"{title:<50}{'ms':>7}{'baseline':>10}{'ratio':>7}{'goal':>6}")
    for row in rows:
        ratio = row.ours / row.baseline
        missed += ratio > row.goal
        print(f"{row.name:<50}{1000 * row.ours:7.0f}{1000 * row.baseline:10.0f}{ratio:7.2f}{row.goal:6}  "
              f"{'missed' if ratio > row.goal else 'met'}", flush=True)
    return 1 if missed else 0
