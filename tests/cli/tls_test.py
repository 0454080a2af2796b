"""`piccolo certs`, real nodes and clients with TLS, and the permissions of the data."""

import os
import signal
import socket
import ssl
import subprocess

from store_support import StoreTest, free_ports, redis
from support import PATIENCE, main, piccolo

MEMBER = "member-127.0.0.1"


class TlsTest(StoreTest):
    def certs(self, *words, directory="certs"):
        return self.succeed("certs", "-o", str(self.folder / directory), *words)

    def file(self, name):
        return self.folder / "certs" / name

    def contents(self):
        return {path.name: path.read_bytes() for path in (self.folder / "certs").iterdir()}

    def client(self, name="client-app"):
        return ["--tls", "--cacert", str(self.file("ca.crt")), "--cert", str(self.file(f"{name}.crt")),
                "--key", str(self.file(f"{name}.key"))]  # fmt: skip

    def start_store(self, members, lines):
        """The client ports of the nodes. Node N has the port below its client port, and the log nN.log."""
        first = free_ports(2 * members)
        ports = [first + 2 * number + 1 for number in range(members)]
        hosts = ", ".join(f'"127.0.0.1:{port - 1}"' for port in ports)
        for number, port in enumerate(ports):
            (self.folder / f"n{number}.toml").write_text(
                f'[discovery]\nhosts = [{hosts}]\nbind_port = {port - 1}\n'
                f'[store]\nfolder = "n{number}"\nclient_port = {port}\n{lines}', encoding="utf-8")  # fmt: skip
            with open(self.folder / f"n{number}.log", "w", encoding="utf-8") as log:
                self.start("node", "-c", f"n{number}.toml", stderr=log)
        self.wait_until(lambda: piccolo("status", "-c", "n0.toml", cwd=self.folder).code == 0, "the store works")
        return ports

    def wait_for_line(self, text):
        self.wait_until(lambda: text in (self.folder / "n0.log").read_text(encoding="utf-8"), f"the log says `{text}`")

    def wait_for_status(self, text, *words):
        """A busy node may not answer in time."""
        self.wait_until(lambda: text in piccolo("status", *words).out, f"the status says `{text}`")

    def connect(self, port, certificate=None):
        context = ssl.create_default_context(cafile=self.file("ca.crt"))
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(self.file(f"{certificate}.crt"), self.file(f"{certificate}.key"))
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as plain:
            return context.wrap_socket(plain, server_hostname="127.0.0.1")


class Hangups(TlsTest):
    def hang_up_until(self, node, condition, what):
        """A burst of signals hits the short steps of a start or a stop. An endless one would starve a slow build."""
        def hang_up():
            node.send_signal(signal.SIGHUP)
            return condition()

        if not any(hang_up() for _ in range(5000)):
            self.wait_until(hang_up, what)

    def has_answered(self, node):
        self.assertIsNone(node.poll())
        return "To apply a new configuration" in (self.folder / "n0.log").read_text(encoding="utf-8")

    def test_SIGHUP_never_stops_a_member(self):
        self.certs("127.0.0.1")
        config = self.folder / "pipe.toml"
        os.mkfifo(config)
        secure = f'[tls]\nca = "certs/ca.crt"\ncertificate = "certs/{MEMBER}.crt"\nkey = "certs/{MEMBER}.key"\n'
        for tls, client in ("", []), (secure, self.client()):
            with self.subTest(tls=bool(tls)):
                port = free_ports(2)
                with open(self.folder / "n0.log", "w", encoding="utf-8") as log:
                    node = self.start("node", "-c", config, stderr=log)
                with open(config, "w", encoding="utf-8") as pipe:  # the node is reading its configuration now
                    node.send_signal(signal.SIGHUP)
                    pipe.write(f'[discovery]\nbind_port = {port}\n[store]\ndirectory = "{port}"\nclient_port = {port + 1}\n{tls}')
                self.hang_up_until(node, lambda: self.has_answered(node), "the member answers SIGHUP")
                self.wait_until(lambda: redis(port + 1, *client, "SET", "color", "green") == "OK", "the store works")
                node.terminate()
                self.hang_up_until(node, lambda: node.poll() is not None, "the member has stopped")
                self.assertEqual(node.returncode, 0)


class Certs(TlsTest):
    def test_one_command_creates_everything(self):
        told = self.certs("10.0.0.1:19919", "db2.example,10.0.0.2", "[::1]:19919", "10.0.0.1:19920")
        stems = ["ca", "client-app", "member-10.0.0.1", "member-__1", "member-db2.example"]
        self.assertEqual(sorted(self.contents()), [stem + end for stem in stems for end in (".crt", ".key")])
        self.assertEqual(told.count("\n[tls]\n"), 3)
        for stem in stems:
            self.assertEqual(self.file(f"{stem}.key").stat().st_mode & 0o777, 0o600)

    def test_keys_are_never_replaced(self):
        self.certs("10.0.0.1,db1.example")
        first = self.contents()
        self.refuse(["certs", "-o", str(self.file("")), "10.0.0.2", "10.0.0.1"], "member-10.0.0.1.crt exists", "--renew")
        self.refuse(["certs", "-o", str(self.file("")), "--renew", "10.0.0.2"], "no such file", "member-10.0.0.2.crt")
        self.assertEqual(self.contents(), first)
        self.certs("10.0.0.2", "--client", "backup")
        self.assertIn("of 10.0.0.1, 10.1.0.1, db1.example:", self.certs("--renew", "10.0.0.1,10.1.0.1"))
        later = self.contents()
        self.assertEqual([name for name in first if first[name] != later[name]], ["member-10.0.0.1.crt"])
        self.assertEqual(len(later), len(first) + 4)

    def test_bad_requests(self):
        certs = ["certs", "-o", str(self.file(""))]
        self.refuse(certs, "name the members")
        for host in ("0.0.0.0", "../x", "a,,b", "a b", "a\nb", ""):
            self.refuse([*certs, "10.0.0.1", host], "is not the host of a member")
        self.refuse([*certs, "--client", "../x"], "is not a name")
        self.refuse([*certs, "--days", "0", "a"], "1..7300")
        self.refuse([*certs, "--client", "app"], "no such file", "ca.crt")
        self.refuse(["certs", "-o", str(self.file("a/b")), "a"], "cannot write", "--output")
        self.certs("a")
        self.file("ca.key").unlink()
        self.refuse([*certs, "b"], "no such file", "ca.key")


class Nodes(TlsTest):
    def test_three_members_and_their_clients(self):
        ports = self.start_store(3, self.certs("127.0.0.1"))
        trusting = self.client()[:3]
        value = "v" * 100_000
        self.wait_until(lambda: redis(ports[1], *trusting, "SET", "a", value) == "OK", "a write succeeds")
        self.wait_until(lambda: redis(ports[2], *trusting, "GET", "a") == value, "a read succeeds")
        node = f"127.0.0.1:{ports[0]}"
        self.wait_until(lambda: piccolo("backup", "-o", self.folder / "b", *trusting, node).code == 0, "a backup succeeds")
        self.assertIn("requires TLS", redis(ports[0], "PING"))
        self.wait_for_status("requires TLS", node)
        self.wait_for_status("another host; use a name that it has or add this one with `piccolo certs --renew`",
                             *trusting, f"localhost:{ports[0]}")
        self.certs("127.0.0.1", directory="other")
        self.wait_for_status("another CA", "--cacert", self.folder / "other/ca.crt", node)

        def is_refused_as_member():
            try:
                with self.connect(ports[0] - 1, "client-app") as stranger:
                    self.assertEqual(stranger.recv(100), b"")
            except OSError:
                pass  # an alert, or the timeout of a busy node
            return "not a member certificate" in (self.folder / "n0.log").read_text(encoding="utf-8")

        self.wait_until(is_refused_as_member, "a client is refused as a member")

    def test_the_options_of_a_replicated_service(self):
        (port,) = self.start_store(1, self.certs("127.0.0.1") + "client_certificates = true\n")
        node, identity = f"127.0.0.1:{port}", ["--identity", str(self.file("client-app"))]
        self.wait_for_status("leader", "--to", node, *identity)
        self.succeed("backup", str(self.folder / "first"), "--to", node, *identity)
        self.file("ca.crt").rename(self.file("moved.crt"))
        self.succeed("backup", str(self.folder / "second"), node, *identity, "--ca", str(self.file("moved.crt")))
        for name in ("first", "second"):
            self.assertTrue((self.folder / name).read_bytes().startswith(b"piccolo snap"))
        self.refuse(["backup", node, *identity], "--output is required")
        self.refuse(["status", node, *identity, "--key", "other.key"], "--identity", "--key")

    def test_a_close_with_unread_input_loses_no_reply(self):
        (port,) = self.start_store(1, self.certs("127.0.0.1"))
        value = "v" * 100_000
        self.wait_until(lambda: redis(port, *self.client()[:3], "SET", "a", value) == "OK", "a write succeeds")
        received = b""
        with self.connect(port) as client:
            client.sendall(b"GET a\r\n" * 20 + b"QUIT\r\n")
            while part := client.recv(16384):
                received += part
                if len(received) < 1_000_000:
                    client.sendall(b"PING\r\n")
        self.assertTrue(received == f"$100000\r\n{value}\r\n".encode() * 20 + b"+OK\r\n", f"{len(received)} bytes")

    def test_the_sentinel_port_needs_tls_but_no_password(self):
        sentinel = free_ports(1)
        (port,) = self.start_store(1, f'password = "secret"\nsentinel_port = {sentinel}\n' + self.certs("127.0.0.1"))
        trusting = self.client()[:3]
        question = ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"]
        self.wait_until(lambda: redis(sentinel, *trusting, *question) == f"127.0.0.1\n{port}", "the sentinel names the master")
        self.assertIn("requires TLS", redis(sentinel, *question))
        self.assertIn("NOAUTH", redis(port, *trusting, *question))
        self.assertRegex(redis(sentinel, *trusting, "GET", "a"), "^ERR")

    def test_the_certificate_of_another_host(self):
        self.start_store(3, self.certs("127.0.0.1"))
        self.assertNotIn("is not for", (self.folder / "n0.log").read_text(encoding="utf-8"))
        self.certs("127.0.0.9")
        for kind in ("crt", "key"):
            self.file(f"member-127.0.0.9.{kind}").replace(self.file(f"{MEMBER}.{kind}"))
        self.wait_for_line("is not for 127.0.0.1, so the other members will refuse")

    def test_client_certificates_and_a_renewal(self):
        section = self.certs("127.0.0.1")
        for path in self.file("").iterdir():
            path.write_bytes(b"\xef\xbb\xbf" * path.name.startswith("member") + path.read_bytes().replace(b"\n", b"\r\n"))
        (port,) = self.start_store(1, section + "client_certificates = true\n")
        self.assertEqual(redis(port, *self.client(), "PING"), "PONG")
        self.assertNotEqual(redis(port, *self.client()[:3], "PING"), "PONG")
        self.wait_for_status("requires a client certificate", *self.client()[:3], f"127.0.0.1:{port}")
        self.wait_until(lambda: piccolo("member", "list", *self.client(), f"127.0.0.1:{port}").code == 0, "the list is shown")
        with self.connect(port, "client-app") as old:
            self.certs("--renew", "127.0.0.1")
            self.wait_for_line("Reloaded the TLS files")
            with self.connect(port, "client-app") as new:
                self.assertNotEqual(new.getpeercert()["serialNumber"], old.getpeercert()["serialNumber"])

    def test_bad_files(self):
        section = self.certs("127.0.0.1")
        self.certs("127.0.0.1", directory="other")
        self.file("half.crt").write_bytes(self.file(f"{MEMBER}.crt").read_bytes()[:300])
        self.file("wide.crt").write_text(self.file("ca.crt").read_text(encoding="utf-8"), encoding="utf-16")
        os.mkfifo(self.file("pipe"))
        config = self.folder / "config.toml"
        port = free_ports(2)
        node = ["node", "-c", str(config), "--bind-port", str(port)]
        for old, new, expected in [
            (f"{MEMBER}.key", "missing.key", "no such file"),
            (f"{MEMBER}.key", "ca.key", "does not match the certificate"),
            (f"{MEMBER}.key", "ca.crt", "not a complete private key"),
            (f"{MEMBER}.key", "pipe", "not a regular file"),
            (f"{MEMBER}.crt", "half.crt", "damaged or incomplete"),
            (f"{MEMBER}.crt", "ca.key", "not a certificate"),
            ("ca.crt", "wide.crt", "UTF-16"),
            ("ca.crt", "client-app.crt", "not a CA certificate"),
            ("certs/ca.crt", "other/ca.crt", "not valid for the CA"),
            (MEMBER, "client-app", "not a member certificate"),
            ("\nkey =", "\n# key =", "needs a file as `key`"),
            ("\nkey =", "\nkye =", "unknown key `kye`"),
            ("\nkey =", '\nmembers = "on"\nkey =', '"required", "optional" or "off"'),
            ("\nkey =", '\nclients = "optional"\nclient_certificates = true\nkey =', "has no certificate"),
        ]:
            config.write_text(section.replace(old, new), encoding="utf-8")
            self.refuse([*node, "--directory", str(self.folder / "data"), "--client-port", str(port + 1)], expected)
        config.write_text(section, encoding="utf-8")
        self.refuse(node, "only a store uses TLS")
        self.refuse(["status", "--tls", f"127.0.0.1:{port}"], "--cacert")
        self.refuse(["status", *self.client()[:5], f"127.0.0.1:{port}"], "--cert and --key")


class PrivateFiles(TlsTest):
    def assert_private(self, name):
        paths = [self.folder / name, *(self.folder / name).rglob("*")]
        self.assertGreater(len(paths), 4)
        self.assertEqual([path for path in paths if path.stat().st_mode & 0o077], [])

    def node_in(self, directory):
        return ["node", "--log-level", "off", "--directory", str(directory),
                "--bind-port", str(free_ports(1)), "--client-port", "0"]

    def test_new_old_and_restored_data(self):
        self.addCleanup(os.umask, os.umask(0))
        node, members, port = self.start_node()
        self.wait_until(lambda: piccolo("backup", "-o", self.folder / "b", f"127.0.0.1:{port}").code == 0, "a backup succeeds")
        node.terminate()
        node.wait(PATIENCE)
        self.assert_private("data")
        subprocess.run(["chmod", "-R", "go+rX", self.folder / "data", self.folder / "b"], check=True)
        node = self.start("node", "--directory", "data", "--bind-port", str(members), "--client-port", str(port),
                          stderr=subprocess.DEVNULL)  # fmt: skip
        self.wait_until(lambda: redis(port, "PING") == "PONG", "the node has started")
        node.terminate()
        node.wait(PATIENCE)
        self.assert_private("data")
        self.succeed("restore", str(self.folder / "b"), "--directory", str(self.folder / "restored"))
        self.assert_private("restored")

    def test_files_of_others_keep_their_modes(self):
        self.addCleanup(os.umask, os.umask(0o022))
        (self.folder / "data").mkdir()
        (self.folder / "data/notes").write_text("mine", encoding="utf-8")
        self.start_node()
        modes = [(self.folder / name).stat().st_mode & 0o777 for name in ("data", "data/notes", "data/identity")]
        self.assertEqual(modes, [0o755, 0o644, 0o600])

    def test_a_directory_of_others_is_not_taken_for_damaged_data(self):
        self.addCleanup(os.umask, os.umask(0o022))
        for name in ("log", "snapshots", "damaged"):
            notes = self.folder / f"with-{name}" / name / "notes"
            notes.parent.mkdir(parents=True)
            notes.write_text("mine", encoding="utf-8")
            self.refuse(self.node_in(notes.parent.parent), f"{name}/notes` is not a store file")
            self.assertEqual(notes.parent.stat().st_mode & 0o777, 0o755)

    def test_a_link_whose_text_names_another_directory(self):
        self.addCleanup(os.umask, os.umask(0o022))
        gone, other = self.folder / "gone", self.folder / "gone (deleted)"
        gone.mkdir()
        other.mkdir()
        descriptor = os.open(gone, os.O_RDONLY)
        self.addCleanup(os.close, descriptor)
        gone.rmdir()
        self.refuse(self.node_in(f"/proc/{os.getpid()}/fd/{descriptor}"), "cannot open the data")
        self.assertEqual(other.stat().st_mode & 0o777, 0o755)


if __name__ == "__main__":
    main()
