"""The store against Debian's Redis: the same commands get the same replies, byte for byte, and its tools work."""

import os
import random
import re
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

SERVER = os.environ.get("SERVER", "build/release/bin/store_bare_server")
# Debian's package redis-tools has the server, too: it is the same file.
REDIS = "/usr/bin/redis-check-rdb"
PATIENCE = 60  # seconds until a missing reply is a failure

# Lines as people type them. Redis gets each of them in both versions of the protocol.
COMMANDS = r"""
PING
ping "hello there"
PING a b
ECHO
ECHO 'it\'s'
ECHO "a\x00\r\nb\"\\"
SELECT 1
SELECT x
SELECT 0
GET
GET missing
SET a
SET a 1
GET a
GET a b
get a
SET a 2 NX
SET a 2 xx
SET a 3 XX GET
SET b 3 XX GET
SET b 3 NX GET
SET b 4 NX GET
SET b 4 GET
SET b 4 NX XX
SET b 4 FOO
SET "" empty
GET ""
SET empty ""
GET empty
STRLEN a
STRLEN missing
STRLEN
INCR a
DECR a
INCRBY a 10
INCRBY a -20
DECRBY a 5
DECRBY a -5
INCRBY a x
INCRBY a 1.5
INCRBY a ""
INCRBY a 9223372036854775808
DECRBY a -9223372036854775808
INCRBY a
SET max 9223372036854775807
INCR max
DECR max
DECRBY max -1
INCRBY max 1
SET min -9223372036854775808
DECR min
INCRBY min -1
SET text " 1"
INCR text
SET text 01
DECR text
SET text -0
DECR text
SET text 11111111111111111111
INCR text
INCR empty
INCR new
DECR newer
MGET a b missing ""
MGET
MSET c 1 d 2 c 3
MSET c
MSET c 1 d
MGET c d
EXISTS a a b missing
EXISTS
DEL a a missing
DEL
DBSIZE
DBSIZE x
FLUSHALL x
FLUSHALL SYNC y
FLUSHALL async
FLUSHDB
DBSIZE
NOSUCH
NOSUCH a "b\r\nc" d
"nosuch\x00 name" "a\x00b"
toolongtobeacommand a b c
CLIENT
CLIENT NOSUCH
CLIENT GETNAME
CLIENT SETNAME "a b"
CLIENT SETNAME me
CLIENT GETNAME
CLIENT GETNAME x
CLIENT SETNAME ""
CLIENT GETNAME
CLIENT SETNAME
CLIENT ID x
CONFIG
CONFIG NOSUCH
CONFIG GET
CONFIG GET save
CONFIG GET appendonly
CONFIG GET nosuch
COMMAND NOSUCH
COMMAND COUNT x
AUTH x
AUTH default x
AUTH a b c
HELLO 1
HELLO x
HELLO 3 NOSUCH
HELLO 3 SETNAME
HELLO 3 SETNAME "a b"
HELLO 3 AUTH default
RESET x
""".strip()

# The connection closes after each of these.
MISTAKES = [
    b"*x\r\n", b"*-\r\n", b"*01\r\n", b"*\r\n", b"*2147483648\r\n", b"*1\r\nPING\r\n", b"*1\r\n$x\r\n", b"*1\r\n$-1\r\n",
    b"*1\r\n$1000000000\r\n", b'ECHO "a\r\n', b"ECHO 'a'b\r\n", b"a" * 70000,
    b"PING\r\n*1\r\n$4\r\nPING\r\n*1\r\n:4\r\n", b"PING\r\nQUIT\r\nPING\r\n",
]  # fmt: skip


def request(*words):
    """An array of bulk strings."""
    encoded = [word.encode() if isinstance(word, str) else word for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in encoded)


def random_requests(count, seed):
    """Requests with few keys, few values, and some mistakes."""
    draw = random.Random(seed)
    words = ["a", "b", "c", "0", "7", "-3", "x", "NX", "XX", "GET", "get", "", "9223372036854775807", "long" * 50]
    names = ["GET", "SET", "SET", "SET", "DEL", "EXISTS", "INCR", "DECR", "INCRBY", "DECRBY", "MGET", "MSET", "STRLEN", "DBSIZE", "PING"]
    sizes = {"SET": 2, "INCRBY": 2, "DECRBY": 2, "MSET": 4, "DBSIZE": 0}
    requests = []
    for _ in range(count):
        name = draw.choice(names)
        size = sizes.get(name, 1) + draw.choice([0] * 6 + [1, 1, 2, -1])
        requests.append(request(name, *(draw.choice(words) for _ in range(size))))
    return requests


class Server:
    """A server as a process, with its address."""

    def __init__(self, *command, ready, program=None):
        self.process = subprocess.Popen(command, executable=program, stdout=subprocess.PIPE, stdin=subprocess.DEVNULL)
        for line in self.process.stdout:
            if found := re.search(ready, line):
                self.found = found[0].decode()
                return
        raise AssertionError(f"{command[0]} did not start")

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.stdout.read()
        self.process.stdout.close()
        return self.process.wait(PATIENCE)


class Client:
    def __init__(self, address):
        self.socket = socket.socket(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET)
        self.socket.settimeout(PATIENCE)
        self.socket.connect(address)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def ask(self, data):
        """The replies to whole requests."""
        end = b"the end of the replies"
        self.socket.sendall(data + request("ECHO", end))
        end = b"$%d\r\n%s\r\n" % (len(end), end)
        replies = bytearray()
        while not replies.endswith(end):
            part = self.socket.recv(1 << 20)
            if not part:
                return bytes(replies + b"(closed)")
            replies += part
        return bytes(replies[: -len(end)])

    def rest(self, data):
        """Everything until the server closes the connection."""
        self.socket.sendall(data)
        replies = b""
        try:
            while part := self.socket.recv(1 << 20):
                replies += part
        except ConnectionResetError:  # there was more input
            pass
        return replies


def start_store(*options):
    server = Server(SERVER, "0", *options, ready=rb"\d+")
    server.address = ("127.0.0.1", int(server.found))
    return server


class RedisTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory(prefix="piccolo-store-")
        path = str(Path(cls.folder.name, "socket"))
        cls.redis = Server(
            "redis-server", "--port", "0", "--unixsocket", path, "--databases", "1", "--save", "", "--appendonly", "yes",
            "--appendfsync", "no", "--dir", cls.folder.name, ready=rb"eady to accept connections", program=REDIS,
        )  # fmt: skip
        cls.redis.address = path
        cls.store = start_store()

    @classmethod
    def tearDownClass(cls):
        cls.redis.stop()
        code = cls.store.stop()
        cls.folder.cleanup()
        assert code == 0, f"the server ended with {code}"

    def compare(self, requests, protocol):
        with Client(self.redis.address) as redis, Client(self.store.address) as store:
            for client in (redis, store):
                client.ask(b"FLUSHALL\r\nHELLO %d\r\n" % protocol)
            for each in requests:
                self.assertEqual(store.ask(each), redis.ask(each), each)

    def test_each_command(self):
        lines = [line.encode() + b"\r\n" for line in COMMANDS.split("\n")]
        for protocol in (2, 3):
            with self.subTest(protocol=protocol):
                self.compare(lines, protocol)

    def test_random_commands(self):
        for protocol in (2, 3):
            with self.subTest(protocol=protocol):
                self.compare(random_requests(1000, protocol), protocol)

    def test_pipeline(self):
        """Thousands of commands at once: reads see the writes before them."""
        self.compare([b"".join(random_requests(10000, seed)) for seed in range(3)], 2)

    def test_mistakes(self):
        for each in MISTAKES:
            with self.subTest(each[:40]), Client(self.redis.address) as redis, Client(self.store.address) as store:
                self.assertEqual(store.rest(each), redis.rest(each))

    def test_large_values(self):
        with Client(self.store.address) as client:
            value = random.Random(1).randbytes(5 << 20)
            self.assertEqual(client.ask(request("SET", "large", value) + request("GET", "large")),
                             b"+OK\r\n$%d\r\n%s\r\n" % (len(value), value))  # fmt: skip
            self.assertEqual(client.ask(request("DEL", "large")), b":1\r\n")

    def test_tools(self):
        port = str(self.store.address[1])

        def run(*command):
            return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout

        self.assertEqual(run("redis-cli", "-p", port, "SET", "a", "b"), "OK\n")
        self.assertEqual(run("redis-cli", "-3", "-p", port, "GET", "a"), "b\n")
        self.assertIn("redis_version", run("redis-cli", "-p", port, "INFO"))
        self.assertIn("SET", run("redis-benchmark", "-p", port, "-t", "ping,set,get,incr,mset", "-q", "-n", "1000", "-P", "3"))


class ConnectionTest(unittest.TestCase):
    def serve(self, *options):
        store = start_store(*options)
        self.addCleanup(lambda: self.assertEqual(store.stop(), 0))
        return store.address

    def test_password(self):
        address = self.serve("1000", "secret")
        refused = b"-NOAUTH Authentication required.\r\n"
        wrong = b"-WRONGPASS invalid username-password pair or user is disabled.\r\n"
        for lines, replies in [
            (b"GET a\r\nNOSUCH\r\nINFO\r\n", 3 * refused),
            (b"AUTH wrong!\r\nAUTH secre\r\nAUTH secretsecret\r\nAUTH ''\r\nAUTH secret other\r\nGET a\r\n", 5 * wrong + refused),
            (b"AUTH secret\r\nGET a\r\nRESET\r\nGET a\r\n", b"+OK\r\n$-1\r\n+RESET\r\n" + refused),
            (b"AUTH anyone secret\r\nGET a\r\n", b"+OK\r\n$-1\r\n"),  # unlike Redis: the store has no users
            (b"*11\r\n", b"-ERR Protocol error: invalid multibulk length: "
                         b"a command has at most 10 arguments before the login\r\n"),
        ]:
            with self.subTest(lines), Client(address) as client:
                self.assertEqual(client.rest(lines + b"QUIT\r\n").removesuffix(b"+OK\r\n"), replies)
        with Client(address) as client:
            self.assertIn(b"-NOAUTH HELLO must", client.rest(b"HELLO 3\r\nQUIT\r\n"))
        with Client(address) as client:
            self.assertIn(b"%7\r\n$6\r\nserver", client.ask(b"HELLO 3 AUTH default secret SETNAME me\r\n"))

    def test_room_for_new_clients(self):
        address = self.serve("2")
        with Client(address) as first, Client(address) as second:
            first.ask(b"")
            second.ask(b"")
            first.ask(b"")
            with Client(address) as third:
                third.ask(b"PING\r\n")
                self.assertEqual(second.rest(b""), b"")
                self.assertEqual(first.ask(b"PING\r\n"), b"+PONG\r\n")

    def test_client_that_does_not_read(self):
        """It gets all replies later, and others are served meanwhile."""
        address = self.serve()
        value = b"v" * (1 << 18)
        with Client(address) as slow, Client(address) as other:
            other.ask(request("SET", "large", value))
            slow.socket.sendall(100 * b"GET large\r\n")
            self.assertEqual(other.ask(b"STRLEN large\r\n"), b":262144\r\n")
            self.assertEqual(slow.ask(b""), 100 * (b"$262144\r\n" + value + b"\r\n"))

    def test_idle_clients_do_not_keep_the_memory_of_their_replies(self):
        store = start_store()
        self.addCleanup(store.stop)
        clients = [self.enterContext(Client(store.address)) for _ in range(100)]
        clients[0].ask(request("SET", "large", b"v" * (4 << 20)))
        for client in clients:
            client.ask(b"GET large\r\n")
        status = Path(f"/proc/{store.process.pid}/status").read_text(encoding="utf-8")
        self.assertLess(int(re.search(r"VmRSS:\s+(\d+) kB", status)[1]), 250 << 10)

    def test_browsers(self):
        """A web page must not be able to send commands."""
        with Client(self.serve()) as client:
            replies = client.rest(b"POST / HTTP/1.1\r\nHost: x\r\n\r\nSET a b\r\n")
            self.assertTrue(replies.startswith(b"-ERR unknown command 'POST'"))
            self.assertEqual(replies.count(b"\r\n"), 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
