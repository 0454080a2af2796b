"""The measured programs. Each runs on this machine, with its files in `folder`.

They do not use the last core. It belongs to the clients, which would otherwise be what limits the rates.
"""

import json
import os
import socket
import subprocess
import time
import urllib.request
from pathlib import Path

import load

START_SECONDS = 30
CORES = sorted(os.sched_getaffinity(0))
CLIENT_CORES = CORES[-1:]
SERVER_CORES = CORES[:-1] or CORES


def free_ports(count):
    """Each is free now."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def until(what, poll):
    """The first result of `poll` that is not None."""
    end = time.monotonic() + START_SECONDS
    while time.monotonic() < end:
        try:
            result = poll()
        except (OSError, ValueError, KeyError):
            result = None
        if result is not None:
            return result
        time.sleep(0.1)
    raise SystemExit(f"store: {what} has not started within {START_SECONDS} s")


class Servers:
    """One or several processes, of which the clients use one: the leader."""

    name = ""
    protocol = "resp"

    def __init__(self):
        self.processes = []
        self.port = 0

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait()

    def start(self, *words, folder):
        folder.mkdir(parents=True)
        with Path(folder, "output").open("w", encoding="utf-8") as output:
            words = ["taskset", "-c", ",".join(map(str, SERVER_CORES)), *map(str, words)]
            self.processes.append(subprocess.Popen(words, cwd=folder, stdout=output, stderr=output))

    def cpu_seconds(self):
        """Of all processes, in user and kernel mode."""
        ticks = 0
        for process in self.processes:
            fields = Path(f"/proc/{process.pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
            ticks += int(fields[11]) + int(fields[12])
        return ticks / os.sysconf("SC_CLK_TCK")

    def memory(self):
        """Bytes of the first process. Not the PSS, which is less while Redis has a child process."""
        text = Path(f"/proc/{self.processes[0].pid}/smaps_rollup").read_text(encoding="utf-8")
        return 1024 * int(text.partition("Rss:")[2].split()[0])

    def run(self, generator, kind, count):
        return load.run(generator, self.protocol, self.port, kind, count)


class Piccolo(Servers):
    name = "Piccolo"

    def __init__(self, program, folder, count, log_bytes=16 << 20, tls=False, settings=""):
        super().__init__()
        members, clients = free_ports(count), free_ports(count)
        self.client_ports = clients
        hosts = json.dumps([f"127.0.0.1:{port}" for port in members])
        secure = ""
        if tls:
            lines = load.output_of(program, "certs", "-o", Path(folder, "certs"), "127.0.0.1").splitlines()
            secure = "\n".join(line for line in lines if not line.startswith("#"))
            self.protocol = "tls"
        for member, client in zip(members, clients):
            config = Path(folder, f"piccolo-{member}.toml")
            data = Path(folder, f"piccolo-{member}")
            # `folder` is the former name of `directory`. Earlier builds, for `--against`, know only that.
            config.write_text(
                f"[discovery]\nhosts = {hosts}\nbind_port = {member}\n"
                f'[store]\nfolder = "{data}/data"\nclient_port = {client}\nlog_bytes = {log_bytes}\n{settings}\n{secure}\n',
                encoding="utf-8",
            )
            self.start(program, "node", "-c", config, folder=data)

        def leader():
            words = [str(program), "status", "--json", "-c", str(config)]
            status = json.loads(subprocess.run(words, capture_output=True, text=True).stdout)
            found = [each for each in status["members"] if each.get("role") == "leader"]
            return int(found[0]["clients"].rpartition(":")[2]) if found else None

        self.port = until(self.name, leader)


class Redis(Servers):
    name = "Redis"

    def __init__(self, folder, _nodes=1):
        super().__init__()
        [self.port] = free_ports(1)
        words = ["redis-server", "--port", self.port, "--save", "", "--appendonly", "yes", "--appendfsync", "always"]
        self.start(*words, folder=Path(folder, "redis"))

        def answer():
            with socket.create_connection(("127.0.0.1", self.port)):
                return True

        until(self.name, answer)


class Etcd(Servers):
    name = "etcd"
    protocol = "grpc"

    def __init__(self, program, folder, count):
        super().__init__()
        self.name = "etcd " + load.output_of(program, "--version").split()[2]
        members, clients = free_ports(count), free_ports(count)
        urls = [f"http://127.0.0.1:{port}" for port in members]
        cluster = ",".join(f"n{number}={url}" for number, url in enumerate(urls))
        for number, (url, client) in enumerate(zip(urls, clients)):
            at = f"http://127.0.0.1:{client}"
            words = [program, "--name", f"n{number}", "--data-dir", "data", "--initial-cluster", cluster]
            words += ["--listen-peer-urls", url, "--initial-advertise-peer-urls", url]
            words += ["--listen-client-urls", at, "--advertise-client-urls", at, "--logger", "zap"]
            self.start(*words, folder=Path(folder, f"etcd-{number}"))

        def leader():
            for client in clients:
                with urllib.request.urlopen(f"http://127.0.0.1:{client}/v3/maintenance/status", b"{}") as answer:
                    status = json.load(answer)
                if status["leader"] == status["header"]["member_id"]:
                    return client
            return None

        self.port = until(self.name, leader)
