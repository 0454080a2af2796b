"""A member under a memory limit, with slow scripts, and as a service."""

import concurrent.futures
import os
import re
import resource
import socket
import subprocess
import urllib.request
from pathlib import Path

import support
from store_support import StoreTest, free_ports, redis
from support import PATIENCE, main

MEBIBYTE = 1 << 20
CHECKOUT = Path(__file__).resolve().parents[2]
UNIT = CHECKOUT / "deploy/systemd/piccolo.service"
LIMITS = {"ulimit -d": (resource.RLIMIT_DATA, 96 * MEBIBYTE), "ulimit -v": (resource.RLIMIT_AS, 256 * MEBIBYTE)}
GREEDY_SCRIPTS = [
    "local t = {} for i = 1, 1e6 do t[i] = string.rep('x', 1e5) .. i end",
    "local s = 'x' while true do s = s .. s end",
    "for i = 1, 1e6 do redis.call('SET', 'script' .. i, string.rep('x', 1e5)) end",
    "local t = {} for i = 1, 1e5 do t[i] = ARGV[1] end return t",
    "local function f() return 1 + f() end return f()",
]


def send(port, *commands):
    """Returns the first line of the reply to the first command, or an empty one if the member closes the connection."""
    request = b""
    for words in commands:
        request += b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words)
    with socket.create_connection(("127.0.0.1", port), PATIENCE) as connection, connection.makefile("rb") as replies:
        try:
            connection.sendall(request + b"QUIT\r\n")
            first = replies.readline()
            while replies.read(MEBIBYTE):
                pass
        except ConnectionError:
            return ""
    return first.decode()


def field(port, name):
    return int(re.search(rf"^{name}:(\d+)", redis(port, "INFO"), re.MULTILINE)[1])


def limited(kind, size):
    return lambda: resource.setrlimit(kind, (size, size))


class Memory(StoreTest):
    def setUp(self):
        super().setUp()
        if re.search(rb"__[at]san_init", Path(support.PICCOLO).read_bytes()):
            self.skipTest("a sanitizer needs terabytes of addresses")

    def start_store(self, name):
        first = free_ports(6)
        ports = [first + 1, first + 3, first + 5]
        peers = [word for port in ports for word in ("--peer", f"127.0.0.1:{port - 1}")]
        nodes = [self.start("node", "--directory", str(port), "--bind-port", str(port - 1), "--client-port", str(port), *peers,
                            "--log-level", "error", preexec_fn=limited(*LIMITS[name])) for port in ports]  # fmt: skip
        self.write(ports[0], "SET", "lock", "holder", "EX", "3600")
        return nodes, ports

    def write(self, port, *words):
        def succeeds():
            try:
                return send(port, words) == "+OK\r\n"
            except ConnectionRefusedError:  # the member does not listen yet
                return False

        self.wait_until(succeeds, f"{words} succeeds")

    def test_no_request_ends_a_member(self):
        for name in LIMITS:
            with self.subTest(name):
                nodes, ports = self.start_store(name)
                large = "x" * (field(ports[0], "max_request_bytes") - 1000)
                requests = [[("EVAL", script, "0", large)] for script in GREEDY_SCRIPTS]
                requests += [[("SET", f"key{number}", large)] for number in range(30)]
                requests += [[("MGET", *["key0"] * 1000)], [("MULTI",), *[("GET", "key0")] * 1000, ("EXEC",)],
                             [("MULTI",), *[("SET", "key1", large)] * 5, ("EXEC",)], [("SET", "key2", 3 * large)]]  # fmt: skip
                sets = [f"set{number}" for number in range(3)]
                for key in sets:
                    members = [word for number in range(32_000) for word in ("1", f"{key}{number}")]
                    self.wait_until(lambda: send(ports[0], ("ZADD", key, *members)).startswith(":"), "a set is full")
                requests.insert(len(requests) // 2, [("ZUNIONSTORE", "union", "3", *sets)])
                requests.insert(len(requests) // 2, [("ZINTERSTORE", "common", "2", "set0", "set0")])
                with concurrent.futures.ThreadPoolExecutor(12) as pool:
                    sent = [pool.submit(send, port, *commands) for port in ports for commands in requests]
                self.assertIn("+OK\r\n", [each.result() for each in sent])
                self.assertEqual([node.poll() for node in nodes], [None] * 3)

                self.wait_until(lambda: "-OOM" in send(ports[0], ("SET", os.urandom(8).hex(), large)), "the store is full")
                self.write(ports[1], "SET", "lock", "holder", "XX", "EX", "7200")
                self.write(ports[2], "EVAL", "redis.call('EXPIRE', 'lock', 9000) return {ok = 'OK'}", "0")
                self.assertEqual(redis(ports[0], "EXISTS", "script1"), "0")
                for node in nodes:
                    node.terminate()
                self.assertEqual([node.wait() for node in nodes], [0] * 3)

    def test_too_little_memory_is_refused(self):
        done = subprocess.run([support.PICCOLO, "node", "--directory", "data"], cwd=self.folder, capture_output=True, text=True,
                              preexec_fn=limited(resource.RLIMIT_DATA, 64 * MEBIBYTE), timeout=PATIENCE, check=False)  # fmt: skip
        self.assertEqual(done.returncode, 2)
        self.assertIn("64 MiB of memory, limited by ulimit -d, but a member of the store needs 96 MiB", done.stderr)
        self.assertEqual(os.listdir(self.folder), [])


class Service(StoreTest):
    def test_it_notifies_systemd_when_it_accepts_connections(self):
        port = free_ports(2)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(str(self.folder / "notify"))
            manager.settimeout(PATIENCE)
            self.start("node", "--directory", "data", "--bind-port", str(port), "--client-port", str(port + 1),
                       stderr=subprocess.DEVNULL, env=os.environ | {"NOTIFY_SOCKET": manager.getsockname()})  # fmt: skip
            self.assertEqual(manager.recv(100), b"READY=1")
        self.assertEqual(redis(port + 1, "PING"), "PONG")

    def test_the_exposure_of_the_unit_is_below_3(self):
        done = subprocess.run(["systemd-analyze", "security", "--offline=true", "--threshold=29", UNIT],
                              capture_output=True, text=True, check=False)  # fmt: skip
        self.assertIn("Overall exposure level", done.stdout, done.stderr)
        self.assertEqual(done.returncode, 0, done.stdout)

    def start_and_get_metrics(self):
        """Those of a leader with TLS, which has all metrics."""
        self.succeed("certs", "-o", str(self.folder), "--days", "30", "127.0.0.1")
        http = free_ports(1)
        (self.folder / "config.toml").write_text(
            f'[store]\nhttp_port = {http}\n[tls]\nca = "ca.crt"\ncertificate = "member-127.0.0.1.crt"\n'
            'key = "member-127.0.0.1.key"\nclients = "off"\n', encoding="utf-8")  # fmt: skip
        self.start_node()
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{http}/metrics") as page:
            return page.read().decode()

    def test_the_manual_lists_exactly_the_metrics(self):
        served = re.findall(r"^# TYPE piccolo_(\w+) ", self.start_and_get_metrics(), re.MULTILINE)
        page = (CHECKOUT / "docs/store/monitoring.md").read_text(encoding="utf-8")
        table = page.partition("\n## Metrics\n")[2].partition("\n## ")[0]
        listed = [name for cell in re.findall(r"^\| (`.*?) \|", table, re.MULTILINE) for name in re.findall(r"`(\w+)`", cell)]
        self.assertCountEqual(listed, served)
        self.assertEqual(set(re.findall(r"`piccolo_(\w+)`", page)) - {"version"} - set(served), set())  # that one is in INFO

    def test_metrics_of_the_process(self):
        lines = re.findall(r"^piccolo_(\w+) (\S+)$", self.start_and_get_metrics(), re.MULTILINE)
        metrics = {name: float(value) for name, value in lines}
        self.assertLess(MEBIBYTE, metrics["resident_memory_bytes"])
        self.assertLess(metrics["resident_memory_bytes"], metrics["memory_limit_bytes"])
        self.assertGreater(metrics["sync_seconds_sum"], 0)
        created = (self.folder / "member-127.0.0.1.crt").stat().st_mtime
        self.assertAlmostEqual((metrics["certificate_expiry_timestamp_seconds"] - created) / 86400, 30, delta=1)


if __name__ == "__main__":
    main()
