"""Iteration during modification: one thread sums a dictionary without the lock while another adds and removes entries."""

import sys
import threading

FIXED = sys.argv[1:] == ["fixed"]


class Connections:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.buffers = {number: b"request" for number in range(50)}

    def add(self, number: int) -> None:
        with self.lock:
            self.buffers[number] = b"request"

    def remove(self, number: int) -> None:
        with self.lock:
            del self.buffers[number]

    def buffered_bytes(self) -> int:
        if FIXED:
            with self.lock:
                return sum(len(buffer) for buffer in self.buffers.values())
        return sum(len(buffer) for buffer in self.buffers.values())


def serve(connections: Connections) -> None:
    for number in range(50, 1050):
        connections.add(number)
        if number % 2:
            connections.remove(number)


def monitor(connections: Connections, samples: list[int]) -> None:
    for _ in range(1000):
        samples.append(connections.buffered_bytes())


def main() -> None:
    connections = Connections()
    samples: list[int] = []
    threads = [threading.Thread(target=monitor, args=(connections, samples)), threading.Thread(target=serve, args=(connections,))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(samples) == 1000, "the monitor has died"


if __name__ == "__main__":
    main()
