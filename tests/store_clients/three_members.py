"""A store of three real processes."""

from store_support import free_ports, redis


class ThreeMembers:
    """A member is named by its port for clients."""

    def __init__(self, test):
        self.test = test
        first = free_ports(6)
        self.ports = [first + 1, first + 3, first + 5]
        self.processes = {}
        for port in self.ports:
            self.start(port)
        test.wait_until(lambda: all(map(self.takes_writes, self.ports)), "the store has been created")

    def takes_writes(self, port):
        code = self.processes[port].poll()
        if code is not None:
            self.test.fail(f"a member ended with exit code {code}:\n{(self.test.folder / f'{port}.log').read_text()}")
        return redis(port, "SET", "ready", "yes", "EX", "3600") == "OK"

    def start(self, port):
        peers = [word for each in self.ports for word in ("--peer", f"127.0.0.1:{each - 1}")]
        words = ["--directory", str(port), "--bind-port", str(port - 1), "--client-port", str(port), *peers]
        with open(self.test.folder / f"{port}.log", "a", encoding="utf-8") as log:
            self.processes[port] = self.test.start("node", *words, stderr=log)

    def leader(self):
        def leaders():
            return [port for port in self.processes if "role:leader" in redis(port, "INFO").split()]

        return self.test.wait_until(leaders, "there is a leader")[0]

    def kill_leader(self):
        """Returns its port."""
        port = self.leader()
        process = self.processes.pop(port)
        process.kill()
        process.wait()
        return port
