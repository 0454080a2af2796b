"""`piccolo node` with a store, and `piccolo status`."""

import contextlib
import ctypes
import os
import re
import resource
import shutil
import signal
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path

import support
from store_support import StoreTest, free_ports, redis
from support import PATIENCE, main, piccolo


def change_entry(segment, marker, change):
    """Changes the record of the log that contains `marker`, and gives it the right checksums."""
    checksum = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    checksum.restype = ctypes.c_uint64
    checksum.argtypes = (ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64)
    content = bytearray(segment.read_bytes())
    header = 16
    while True:
        begin = header + 32
        end = begin + struct.unpack_from("<I", content, header + 24)[0]
        if end > content.index(marker):
            break
        header = (end + 7) & ~7
    record = change(bytes(content[begin:end]))
    content[begin:end] = record
    struct.pack_into("<Q", content, header + 16, checksum(record, len(record), 0))
    struct.pack_into("<Q", content, header, checksum(bytes(content[header + 8:begin]), 24, header ^ (1 << 40)))
    segment.write_bytes(content)


class Node(StoreTest):
    def refuse_node(self, folder, port, client_port, *expected):
        """Like `refuse`, but without the log."""
        words = ["--directory", str(self.folder / folder), "--bind-port", str(port), "--client-port", str(client_port)]
        self.refuse(["node", "--log-level", "off", *words], *expected)

    def fail_for_now(self, words, *expected):
        """The exit code lets systemd start the node again."""
        done = piccolo("node", "--log-level", "off", "--directory", "other", *words, cwd=self.folder)
        self.assertEqual((done.code, done.out), (1, ""), done.err)
        self.assertRegex(done.err, r"\Apiccolo node: [^\n]+\n\Z")
        for word in expected:
            self.assertIn(word, done.err)

    def test_a_configuration_that_cannot_be_read_at_the_moment(self):
        self.fail_for_now(["--config", "/proc/self/mem"], "cannot read /proc/self/mem: Input/output error")

    def test_what_another_node_uses(self):
        _, port, client_port = self.start_node()
        free = free_ports(2)
        self.refuse_node("data", free, free + 1, "data`: another process is using it", "--directory")
        self.fail_for_now(["--bind-port", str(port), "--client-port", str(free)],
                          f"127.0.0.1:{port} for members", "address_in_use", "`bind_port`")  # fmt: skip
        self.fail_for_now(["--bind-port", str(free), "--client-port", str(client_port)],
                          f"127.0.0.1:{client_port} for clients", "address_in_use", "`client_port`")  # fmt: skip

    def test_an_address_that_the_machine_does_not_have_yet(self):
        port = free_ports(2)
        ports = ["--bind-port", str(port), "--client-port", str(port + 1)]
        (self.folder / "config.toml").write_text('[tls]\nmembers = "off"\nclients = "off"\n', encoding="utf-8")
        self.fail_for_now([*ports, "--bind-host", "203.0.113.1"], "203.0.113.1", "address_not_available")
        (self.folder / "config.toml").write_text('[store]\nclient_host = "203.0.113.1"\npassword = "x"\n', encoding="utf-8")
        self.fail_for_now(ports, f"203.0.113.1:{port + 1} for clients", "address_not_available")

    def test_a_port_for_members_that_other_machines_can_reach_needs_tls(self):
        port = free_ports(2)
        words = ["--bind-host", "203.0.113.1", "--bind-port", str(port), "--client-port", str(port + 1)]
        node = ["node", "--log-level", "off", "--directory", str(self.folder / "other"), *words]
        config = self.folder / "member.toml"
        config.write_text('[store]\npassword = "x"\n', encoding="utf-8")
        self.refuse([*node, "-c", str(config)], f"203.0.113.1:{port}", "`piccolo certs`",
                    '`members = "off"` and `clients = "off"`', "needs no full stop")
        config.write_text('[tls]\nmembers = "off"\n', encoding="utf-8")
        self.refuse([*node, "-c", str(config)], 'set both `members` and `clients` to "off"')
        # With these settings, the member goes on to listen. That fails, because the machine does not have the address.
        self.succeed("certs", "-o", str(self.folder), "203.0.113.1")
        files = '[tls]\nca = "ca.crt"\ncertificate = "member-203.0.113.1.crt"\nkey = "member-203.0.113.1.key"\n'
        for use in "required", "optional", "off":
            config.write_text(f'{files}members = "{use}"\n', encoding="utf-8")
            self.fail_for_now([*words, "-c", str(config)], "address_not_available")

    def test_the_sample_configuration_does_not_start_without_a_password_of_its_own(self):
        sample = Path(__file__).resolve().parents[2] / "deploy/systemd/config.toml"
        self.refuse(["node", "-c", str(sample), "--directory", str(self.folder / "data")], "set `password` in `[store]`")

    def test_the_name_of_a_new_directory_is_durable(self):
        if not shutil.which("strace"):
            self.skipTest("no strace: install it")
        with socket.create_server(("127.0.0.1", 0)) as busy:  # so that the node ends by itself
            words = ["node", "--directory", "data", "--bind-port", str(busy.getsockname()[1])]
            done = subprocess.run(["strace", "-y", "-e", "trace=fsync", support.PICCOLO, *words], cwd=self.folder,
                                  capture_output=True, text=True, timeout=PATIENCE, check=False)  # fmt: skip
        self.assertRegex(done.stderr, rf"fsync\(\d+<{re.escape(str(self.folder.resolve()))}>\) += 0")

    def test_entries_of_a_newer_version(self):
        node, port, client_port = self.start_node()
        with socket.create_connection(("127.0.0.1", client_port), PATIENCE) as client, client.makefile("rb") as replies:
            client.sendall(b"*2\r\n$4\r\nDECR\r\n$6\r\nsecret\r\n")
            self.assertEqual(replies.readline(), b":-1\r\n")
        last = re.search(r"last_index:(\d+)", redis(client_port, "INFO"))[1]
        node.terminate()
        self.assertEqual(node.wait(), 0)
        shutil.copytree(self.folder / "data", self.folder / "intact")
        for marker, change, expected in (
            (b"DECR", lambda record: record.replace(b"DECR", b"LPOP"), f"Entry {last} of the log has the unknown command `LPOP`"),
            (b"DECR", lambda record: record.replace(b"DECR", b"MSET"), "the command `MSET` with unknown arguments"),
            (b"DECR", lambda record: record.replace(b"$6", b"$7"), "bytes that are not a command"),
            (b"DECR", lambda record: record[:8] + b"\x07" + record[9:], f"Entry {last} of the log has the unknown kind 7"),
            (b"DECR", lambda record: record[:9] + b"\x01" + record[10:], "log: unknown_version"),
            (b"voter", lambda record: record.replace(b"voter", b"judge"), "Entry 1 of the log has an invalid list of members"),
        ):
            with self.subTest(expected):
                shutil.rmtree(self.folder / "data")
                shutil.copytree(self.folder / "intact", self.folder / "data")
                change_entry(min((self.folder / "data/log").iterdir()), marker, change)
                ports = ["--bind-port", str(port), "--client-port", str(client_port)]
                done = piccolo("node", "--directory", "data", *ports, "--log-level", "trace", cwd=self.folder)
                self.assertEqual(done.code, 2, done.err)
                self.assertIn(expected, done.err)
                self.assertIn("use the version of Piccolo that wrote it", done.err.splitlines()[-1])
                self.assertNotIn(f"Applied entry {last} ", done.err)
                self.assertNotIn("secret", done.err)

    def test_a_copy_of_the_folder_of_a_node_that_runs(self):
        _, _, client_port = self.start_node()
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")
        shutil.copytree(self.folder / "data", self.folder / "copy")
        free = free_ports(2)
        self.refuse_node("copy", free, free + 1, "copy` belongs to another node or cluster", "with an empty directory")
        self.assertEqual(redis(client_port, "GET", "color"), "green")

    def test_the_folder_of_another_cluster(self):
        """The other members go on."""
        first = free_ports(6)
        members = range(first, first + 6, 2)
        peers = [word for port in members for word in ("--peer", f"127.0.0.1:{port}")]
        for cluster in ("old", "new"):
            nodes = [
                self.start("node", "--directory", f"{cluster}-{port}", "--bind-port", str(port), "--client-port", str(port + 1),
                           *peers, "--log-level", "off")  # fmt: skip
                for port in members
            ]
            self.wait_until(lambda: redis(first + 1, "SET", "cluster", cluster) == "OK", "the store has begun")
            for node in nodes if cluster == "old" else nodes[-1:]:
                node.terminate()
                self.assertEqual(node.wait(), 0)
        last = members[-1]
        self.refuse_node(f"old-{last}", last, last + 1, f"old-{last}` belongs to another node or cluster")
        self.wait_until(lambda: redis(first + 1, "GET", "cluster") == "new", "the others go on")

    def test_a_damaged_log(self):
        node, port, client_port = self.start_node()
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")
        node.terminate()
        self.assertEqual(node.wait(), 0)
        log = min((self.folder / "data/log").iterdir())
        content = bytearray(log.read_bytes())
        content[20] ^= 1
        log.write_bytes(content)
        self.refuse_node("data", port, client_port, "damaged_data", "list them in `hosts`")
        content[20] ^= 1
        log.write_bytes(content)
        self.start("node", "--directory", "data", "--bind-port", str(port), "--client-port", str(client_port), "--log-level", "off")
        self.wait_until(lambda: redis(client_port, "GET", "color") == "green", "the repaired node answers")

    def test_a_directory_becomes_a_new_store(self):
        node, port, client_port = self.start_node()
        for key, value in (("color", "green"), ("last", "precious")):
            self.assertEqual(redis(client_port, "SET", key, value), "OK")
        data, new, saved = (str(self.folder / name) for name in ("data", "new", "saved"))
        self.assertIn("stop its node first", piccolo("backup", "--directory", data, "-o", saved).err)
        node.terminate()
        self.assertEqual(node.wait(), 0)
        self.assertIn("has 2 keys", piccolo("backup", "--directory", data, "-o", saved).out)
        vote = self.folder / "data/vote"
        kept = vote.rename(self.folder / "vote")
        vote.symlink_to("vote")  # even root cannot read this
        self.assertIn("has 2 keys", piccolo("backup", "--directory", data, "-o", saved, "--force").out)
        kept.replace(vote)
        self.assertIn("must not change; choose another location with --directory", piccolo("restore", data, "--directory", data).err)
        self.assertIn("must not change", piccolo("restore", data, "--directory", data + "/new").err)
        (self.folder / "empty").mkdir()
        self.assertIn("in a member's configuration", piccolo("backup", "--directory", str(self.folder / "empty"), "-o", new).err)
        log = min((self.folder / "data/log").iterdir())
        log.write_bytes(log.read_bytes().replace(b"precious", b"qrecious"))
        self.refuse_node("data", port, client_port, "damaged_data", "piccolo restore")

        def content():
            return {path: path.read_bytes() for path in (self.folder / "data").rglob("*") if path.is_file()}

        before = content()
        restored = piccolo("restore", data, "--directory", new, "--bind-port", str(port))
        self.assertRegex(restored.out, "(?s)has 1 key,.*log is damaged")
        self.assertEqual(content(), before)
        self.assertEqual(list(self.folder.rglob("*copy-*")), [])
        self.start("node", "--directory", new, "--bind-port", str(port), "--client-port", str(client_port), "--log-level", "off")
        self.wait_until(lambda: redis(client_port, "GET", "color") == "green", "the new store answers")

    def test_a_deleted_log(self):
        """With its old identity and no entries, a node could elect a leader that lacks acknowledged writes."""
        node, port, client_port = self.start_node()
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")
        node.terminate()
        self.assertEqual(node.wait(), 0)
        shutil.rmtree(self.folder / "data/log")
        for _ in range(2):  # the first attempt must not make the folder look complete
            self.refuse_node("data", port, client_port, "damaged_data", "list them in `hosts`")

    def test_a_damaged_snapshot(self):
        """The node reads the content of a snapshot when it already listens."""
        node, port, client_port = self.start_node()
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")
        self.assertEqual(piccolo("backup", "-o", str(self.folder / "backup"), f"127.0.0.1:{client_port}").code, 0)
        node.terminate()
        self.assertEqual(node.wait(), 0)
        (snapshot,) = (self.folder / "data/snapshots").iterdir()
        snapshot.write_bytes(snapshot.read_bytes().replace(b"green", b"greed"))
        self.refuse_node("data", port, client_port, "damaged_data", "list them in `hosts`")

    def test_a_failed_write(self):
        """The exit code lets systemd start the node again."""
        ignored = {"preexec_fn": lambda: signal.signal(signal.SIGXFSZ, signal.SIG_IGN)}
        port = free_ports(2)
        words = ["node", "--directory", "data", "--bind-port", str(port), "--client-port", str(port + 1), "--log-level", "off"]
        node = self.start(*words, stderr=subprocess.PIPE, **ignored)
        self.wait_until(lambda: redis(port + 1, "SET", "color", "green") == "OK", "the node is the leader")
        resource.prlimit(node.pid, resource.RLIMIT_FSIZE, (0, 0))
        self.assertNotEqual(redis(port + 1, "SET", "color", "red"), "OK")
        self.assertEqual(
            node.communicate()[1],
            "piccolo node: the disk failed: file_too_large; check the disk of `data`, then restart the node\n",
        )
        self.assertEqual(node.returncode, 1)

    def test_settings_that_exclude_each_other(self):
        self.refuse(["node", "--directory", "x", "--threads", "2"], "--threads", "one thread")
        self.refuse(["node", "--directory", "x", "--bind-port", "0"], "bind_port cannot be 0")
        self.refuse(["node", "--directory", "x", "--bind-port", "7001", "--client-port", "7001"], "`client_port` are both 7001")
        self.refuse(["node", "--client-port", "7001"], "--client-port", "--directory")
        self.refuse(["node", "--directory", ""], "--directory", "empty")
        self.refuse(["node", "--directory", str(self.folder / "a/b")], "a/b`: cannot create it")
        self.assertEqual(os.listdir(self.folder), [])


class Status(StoreTest):
    def test_passwords(self):
        config = self.folder / "node.toml"
        config.write_text('[store]\npassword = "correct horse"\n', encoding="utf-8")
        port = free_ports(2)
        ports = ["--bind-port", str(port), "--client-port", str(port + 1)]
        self.start("node", "-c", str(config), "--directory", "data", *ports, "--log-level", "off")
        node = f"127.0.0.1:{port + 1}"
        self.wait_until(lambda: piccolo("status", "-c", str(config), node).code == 0, "the node is the leader")
        self.assertIn("or in REDISCLI_AUTH\nNo node answers.", piccolo("status", node).out)
        secret = self.folder / "secret"
        secret.write_text("correct horse\n", encoding="utf-8")
        self.assertEqual(piccolo("status", node, "--password-file", str(secret)).code, 0)
        for content in ("\ufeffcorrect horse\r\n", "correct horse\rmore", "\ufeffcorrect horse"):
            secret.write_bytes(content.encode())
            self.assertEqual(piccolo("status", node, "--password-file", str(secret)).code, 0, content)
        for encoding in ("utf-16", "utf-16-le", "utf-16-be"):
            secret.write_bytes("correct horse\n".encode(encoding))
            self.refuse(["status", node, "--password-file", str(secret)], str(secret), "UTF-16; save it as UTF-8")
        for password, code, text in (("correct horse", 0, "leader"), ("wrong", 1, "no answer: wrong password")):
            done = piccolo("status", node, env=os.environ | {"REDISCLI_AUTH": password})
            self.assertEqual(done.code, code)
            self.assertIn(text, done.out)

    def test_the_address_comes_from_the_configuration(self):
        _, port, client_port = self.start_node()
        (self.folder / "config.toml").write_text(f"[store]\nclient_port = {client_port}\n", encoding="utf-8")
        done = piccolo("status", cwd=self.folder)
        self.assertEqual(done.code, 0, done)
        self.assertIn(f"127.0.0.1:{port}", done.out)
        # A node without a password needs none.
        self.assertEqual(piccolo("status", cwd=self.folder, env=os.environ | {"REDISCLI_AUTH": "x"}).code, 0)

    def test_a_store_that_has_not_begun(self):
        port = free_ports(3)
        self.start("node", "--directory", "data", "--bind-port", str(port), "--client-port", str(port + 1), "--log-level", "off",
                   "--peer", f"127.0.0.1:{port}", "--peer", f"127.0.0.1:{port + 2}")  # fmt: skip
        text = f"127.0.0.1:{port + 2}  -                no answer: connection_refused\nThe store is created once all members are running"
        self.wait_until(lambda: text in piccolo("status", f"127.0.0.1:{port + 1}").out, "the node has tried to reach the other")

    def serve(self, reply_for):
        """A server that sends the same to each client. Returns its port."""

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    client, _ = listener.accept()
                    self.addCleanup(client.close)
                    client.sendall(reply)

        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)
        port = listener.getsockname()[1]
        reply = reply_for(port)
        threading.Thread(target=serve, daemon=True).start()
        return port

    def test_servers_that_are_not_nodes(self):
        replies = {  # what a server sends, and what the status says
            b"": "timed_out",
            b"HTTP/1.1 400 Bad Request\r\n\r\n": "damaged_data",
            b"$1000000000\r\n": "damaged_data|timed_out",
            b"$10\r\n# Server\r\n\r\n": "not a node of the store",
            b"-ERR \x1b[31mno\r\n": r"ERR \\x1b\[31mno",
            b"$25\r\n# Piccolo\r\nmember0:=,,,\r\n\r\n\r\n": "-  +0  -",
        }
        ports = [self.serve(lambda _, reply=reply: reply) for reply in replies]
        begin = time.monotonic()
        done = piccolo("status", *(f"127.0.0.1:{port}" for port in ports))
        self.assertLess(time.monotonic() - begin, 10, "one after the other")
        self.assertEqual((done.code, done.err), (1, ""))
        for port, expected in zip(ports, replies.values(), strict=True):
            self.assertRegex(done.out, rf"127\.0\.0\.1:{port} .*({expected})")

    def test_members_that_serve_only_their_own_machine(self):
        """All say 127.0.0.1, which leads to the same one."""

        def info(port):
            lines = [
                "# Piccolo", "role:leader", "term:2", "leader:10.0.0.1:1", "commit_index:9", "last_index:9", "keys:5", "disk:ok",
                f"member0:address=10.0.0.1:1,client_address=127.0.0.1:{port},state=self,match_index=9",
                f"member1:address=10.0.0.2:1,client_address=127.0.0.1:{port},state=connected,match_index=7",
                "member2:address=10.0.0.3:1,client_address=,state=connection_refused,match_index=0", "",
            ]  # fmt: skip
            text = "\r\n".join(lines)
            return f"${len(text)}\r\n{text}\r\n".encode()

        port = self.serve(info)
        done = piccolo("status", f"127.0.0.1:{port}")
        self.assertEqual(done.code, 1)
        cells = [re.split("  +", line) for line in done.out.splitlines()]
        self.assertEqual(cells[1:], [
            ["10.0.0.1:1", f"127.0.0.1:{port}", "leader", "2", "10.0.0.1:1", "9", "0", "5", "ok"],
            ["10.0.0.2:1", f"127.0.0.1:{port}", "no answer: serves only clients on its own machine"],
            ["10.0.0.3:1", "-", "no answer: connection_refused"],
            ["The store has a leader. Check the members that do not answer."],
        ])  # fmt: skip

    def test_members_that_need_attention(self):
        def node(*lines):
            text = "\r\n".join(["# Piccolo", "last_index:9", *lines, ""])
            port = self.serve(lambda _: f"${len(text)}\r\n{text}\r\n".encode())
            return f"127.0.0.1:{port}"

        self.assertIn("No leader answers. A majority", piccolo("status", node("role:candidate")).out)
        empty = node("role:follower", "last_index:0", "member0:address=n2:1,part=voter,state=self")
        self.assertIn("n2:1 has no data and does not vote", piccolo("status", node("role:candidate"), empty).out)
        for role, disk, state, code, expected in (
            ("follower", "ok", "connected", 0, "follower"),
            ("follower", "full", "connected", 1, "n2:1 has a full disk"),
            ("removed", "ok", "connected", 1, "n2:1 has an old copy of its data directory, or was removed"),
            ("follower", "ok", "its certificate is for another host", 1, "n2:1 has no TLS connection from the leader: its cert"),
            ("leader", "ok", "belongs to cluster 7", 1, "belongs to another store"),
        ):
            with self.subTest(expected):
                other = node(f"role:{role}", f"disk:{disk}", "member0:address=n2:1,part=voter,state=self")
                leader = node("role:leader", "member0:address=n1:1,part=voter,state=self",
                              f"member1:address=n2:1,client_address={other},part=voter,state={state}")  # fmt: skip
                done = piccolo("status", leader)
                self.assertIn(expected, done.out)
                self.assertEqual(done.code, code, done)
        repairing = node("role:follower", "last_index:0", "repairing:1", "member0:address=n2:1,part=voter,state=self")
        self.assertIn("is repairing its damaged files and does not vote", piccolo("status", repairing).out)
        self.assertNotIn("The store is created", piccolo("status", repairing).out)
        for line, part, expected in (
            ("repairing:1", "voter", "n2:1 is repairing"),
            ("last_index:0", "voter", "n2:1 is catching up"),
            ("role:learner", "learner", "n2:1 is catching up"),
            ("disk:full", "learner", "n2:1 has a full disk"),
        ):
            with self.subTest(line):
                other = node("role:follower", line, "member0:address=n2:1,part=voter,state=self")
                done = piccolo("status", node("role:leader", "member0:address=n1:1,part=voter,state=self",
                                              f"member1:address=n2:1,client_address={other},part={part},state=connected"))
                self.assertIn(expected, done.out)
                self.assertEqual(done.code, 1, done)
        for data, expected in (("outvoted", "n2:1 has diverged from the majority"), ("differs", "from another member")):
            with self.subTest(data):
                other = node("role:follower", f"data:{data}", "member0:address=n2:1,part=voter,state=self")
                leader = node("role:leader", "data:differs", "member0:address=n1:1,part=voter,state=self",
                              f"member1:address=n2:1,client_address={other},part=voter,state=connected")  # fmt: skip
                done = piccolo("status", leader)
                self.assertIn(expected, done.out)
                self.assertEqual(done.out.count("has diverged"), 1 if data == "outvoted" else 2)
                self.assertEqual(done.code, 1, done)

    def test_wrong_words(self):
        self.refuse(["status", "localhost"], "localhost is not HOST:PORT")
        self.refuse(["status", "-c", "nope"], "no such file: nope")
        self.refuse(["status", "--password-file", "nope"], "--password-file", "no such file: nope")
        self.refuse(["status", "--password-file", "/dev/zero"], "/dev/zero", "1 MiB")
        self.refuse(["status", "--password=x"], "`--password=x`")


if __name__ == "__main__":
    main()
