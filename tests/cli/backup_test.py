"""`piccolo backup` and `piccolo restore`: the data of a store begins a new one."""

import fcntl
import os
import shutil
import unittest
from unittest import mock

from store_support import StoreTest, free_ports, redis
from support import main, piccolo

# A backup of a store whose clock showed the year 2200. Its key `color` has the value "green".
FROM_THE_FUTURE = bytes.fromhex(
    "706963636f6c6f20736e6170203030313a00000000000000d24177d65aceb27604000000000000000200000000000000766f74657220313535343539"
    "3436313331313333393438313036203132372e302e302e313a373130300a41000000000000006f2235b1d082a25ae2fa9ef5e71de3710103060ed9c8"
    "a4fea1d301cc99fcc612f989d7cdc2c1f20cf889d7cdc2c1f20c0000000101f989d7cdc2c1f20c0505636f6c6f72677265656e000000000000000069"
    "e7d4451c4f61d1")


class Backup(StoreTest):
    def setUp(self):
        super().setUp()
        self.backup = self.folder / "backup"

    def test_a_backup_becomes_a_new_store(self):
        config = self.folder / "node.toml"
        config.write_text('[store]\npassword = "secret"\n', encoding="utf-8")
        password = mock.patch.dict(os.environ, REDISCLI_AUTH="secret")
        password.start()
        self.addCleanup(password.stop)
        node, port, client_port = self.start_node("-c", str(config))
        redis(client_port, "SET", "color", "green")
        self.assertIn("bytes", self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}"))
        redis(client_port, "SET", "color", "red")
        self.assertEqual(self.backup.stat().st_mode & 0o077, 0, "only its owner can read it")
        node.kill()
        node.wait()
        (self.folder / "new/lost+found").mkdir(parents=True)  # as on a new file system
        words = ["--directory", str(self.folder / "new"), "--bind-port", str(port)]
        self.assertIn(f"127.0.0.1:{port}", self.succeed("restore", str(self.backup), *words))
        self.refuse(["restore", str(self.backup), *words], "new` is not empty", "use a new directory")
        self.start("node", "-c", str(config), *words, "--client-port", str(client_port), "--log-level", "off")
        self.wait_until(lambda: redis(client_port, "GET", "color") == "green", "the new store has the data")
        self.assertEqual(redis(client_port, "SET", "color", "blue"), "OK")
        self.refuse(["restore", str(self.backup), *words], "stop the member that uses it")

    def test_a_backup_replaces_no_file_of_the_store(self):
        _, _, client_port = self.start_node()
        node = f"127.0.0.1:{client_port}"
        log = next((self.folder / "data/log").iterdir())
        (self.folder / "link").symlink_to(log)
        for path in (log, self.folder / "link", self.folder / "data/identity", self.folder / "data/snapshots/new"):
            self.refuse(["backup", "-o", str(path), node], "must not change")
        self.backup.write_text("# mine\n", encoding="utf-8")
        for option in ("--config", "--password-file", "--cacert"):
            self.refuse(["backup", "-o", str(self.backup), option, str(self.backup), node], "is an input")
        self.assertEqual(self.backup.read_text(encoding="utf-8"), "# mine\n")

    def test_a_backup_replaces_only_a_backup_unless_forced(self):
        _, _, client_port = self.start_node()
        words = ["backup", "-o", str(self.backup), f"127.0.0.1:{client_port}"]
        for content in (b"-----BEGIN PRIVATE KEY-----\n", b"piccolo"):
            self.backup.write_bytes(content)
            self.refuse(words, "is not a backup", "--force")
            self.assertEqual(self.backup.read_bytes(), content)
        self.succeed(*words, "--force")
        self.succeed(*words)
        self.backup.write_bytes(b"")
        self.succeed(*words)
        self.assertTrue(self.backup.read_bytes().startswith(b"piccolo snap"))

    def test_a_backup_of_another_store_stays(self):
        node, _, client_port = self.start_node()
        redis(client_port, "SET", "color", "green")
        self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}")
        good = self.backup.read_bytes()
        node.kill()
        node.wait()
        shutil.rmtree(self.folder / "data")
        node, _, client_port = self.start_node()
        self.refuse(["backup", "-o", str(self.backup), f"127.0.0.1:{client_port}"], "shares no member with this store", "--force")
        node.kill()
        node.wait()
        words = ["backup", "-o", str(self.backup), "--directory", str(self.folder / "data")]
        self.refuse(words, "a stopped member cannot show", "--force")
        self.assertEqual(self.backup.read_bytes(), good)
        self.assertEqual(sorted(os.listdir(self.folder)), ["backup", "data"])
        self.succeed(*words, "--force")
        self.backup.write_bytes(b"")
        self.succeed(*words)
        _, _, client_port = self.start_node()
        self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}")

    def test_a_store_that_was_rolled_back_does_not_replace_a_newer_backup(self):
        node, _, _ = self.start_node()
        node.kill()
        node.wait()
        shutil.copytree(self.folder / "data", self.folder / "old")
        node, _, client_port = self.start_node()
        for number in range(10):
            redis(client_port, "SET", "number", str(number))
        self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}")
        node.kill()
        node.wait()
        shutil.rmtree(self.folder / "data")
        (self.folder / "old").rename(self.folder / "data")
        _, _, client_port = self.start_node()
        self.refuse(["backup", "-o", str(self.backup), f"127.0.0.1:{client_port}"], "newer data", "--force")

    def test_force_replaces_no_input_under_any_name(self):
        config, key = self.folder / "node.toml", self.folder / "key.part"
        config.write_text(f'[tls]\nca = "{self.folder}/ca"\ncertificate = "{self.folder}/crt"\nkey = "{key}"\n'
                          'members = "off"\nclients = "off"\n')
        key.write_text("secret")
        (self.folder / "symbolic").symlink_to("key.part")
        (self.folder / "hard").hardlink_to(key)
        (self.folder / "dangling").symlink_to("key")  # its temporary file would be the key
        node, _, client_port = self.start_node()
        for source in ([f"127.0.0.1:{client_port}"], ["--directory", str(self.folder / "data")]):
            for name in ("node.toml", "key.part", "data/../key.part", "symbolic", "hard", "key", "dangling"):
                self.refuse(["backup", "--force", "-o", str(self.folder / name), "-c", str(config), *source], "is an input")
            node.kill()
            node.wait()
        self.assertEqual(key.read_text(), "secret")

    def test_a_backup_from_the_future_needs_a_flag(self):
        self.backup.write_bytes(FROM_THE_FUTURE)
        port = free_ports(2)
        words = ["--directory", str(self.folder / "new"), "--bind-port", str(port)]
        self.refuse(["restore", str(self.backup), *words], "ahead of the clock", "--allow-repeated-numbers")
        self.assertEqual(os.listdir(self.folder / "new"), [])
        self.succeed("restore", str(self.backup), *words, "--allow-repeated-numbers")
        self.start("node", *words, "--client-port", str(port + 1), "--log-level", "off")
        self.wait_until(lambda: redis(port + 1, "GET", "color") == "green", "the new store has the data")

    @unittest.skipUnless(os.geteuid() == 0, "only root can restore for another user")
    def test_restored_files_belong_to_the_owner_of_the_directory(self):
        _, _, client_port = self.start_node()
        self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}")
        new = self.folder / "new"
        (new / "lost+found").mkdir(parents=True)
        os.chown(new, 65534, 65533)
        self.succeed("restore", str(self.backup), "--directory", str(new))
        owners = {str(path.relative_to(new)): (path.stat().st_uid, path.stat().st_gid) for path in new.rglob("*")}
        self.assertEqual(owners.pop("lost+found")[0], 0)
        self.assertEqual(set(owners.values()), {(65534, 65533)})

    def test_fencing_numbers_rise_with_each_restore(self):
        node, port, client_port = self.start_node()
        fences = []
        for turn, source in enumerate((None, "0", "1", "1", "0")):
            if source:
                words = ["--directory", str(self.folder / f"new{turn}"), "--bind-port", str(port)]
                self.succeed("restore", str(self.folder / source), *words)
                node = self.start("node", *words, "--client-port", str(client_port), "--log-level", "off")
            self.wait_until(lambda: redis(client_port, "SET", "lock", "a", "EX", "100") == "OK", "a write succeeds")
            fences.append(int(redis(client_port, "FENCE", "lock")))
            self.succeed("backup", "-o", str(self.folder / str(turn)), f"127.0.0.1:{client_port}")
            node.kill()
            node.wait()
        self.assertEqual(fences, sorted(set(fences)))

    def test_other_files_are_refused(self):
        _, _, client_port = self.start_node()
        self.succeed("backup", "-o", str(self.backup), f"127.0.0.1:{client_port}")
        content = self.backup.read_bytes()
        flipped = content[:50] + bytes([content[50] ^ 1]) + content[51:]
        for other in (content[:-1], content[:-16], flipped, b"", b"REDIS0010" + content):
            self.backup.write_bytes(other)
            self.refuse(["restore", str(self.backup), "--directory", str(self.folder / "new")], "damaged", "piccolo backup")
            self.assertEqual(os.listdir(self.folder / "new"), [])
        self.refuse(["restore", "nope", "--directory", str(self.folder / "new")], "no such file: nope")
        self.refuse(["restore", str(self.backup)], "--directory")
        self.refuse(["restore", str(self.backup), "--directory", str(self.folder / "new"), "--bind-host", "0.0.0.0"], "--bind-host")

    def test_an_interrupted_backup(self):
        _, _, client_port = self.start_node()
        node = f"127.0.0.1:{client_port}"
        part = self.folder / "all.part"
        with part.open("wb") as other:
            other.write(b"x" * 100_000)
            other.flush()
            fcntl.flock(other, fcntl.LOCK_EX)
            self.refuse(["backup", "-o", str(self.folder / "all"), node], "all.part: another backup is writing it")
            self.assertEqual(part.stat().st_size, 100_000)
        self.succeed("backup", "-o", str(self.folder / "all"), node)
        self.assertFalse(part.exists())
        self.assertLess((self.folder / "all").stat().st_size, 100_000)

    def test_a_backup_that_fails_leaves_no_file(self):
        done = piccolo("backup", "-o", str(self.backup), f"127.0.0.1:{free_ports(1)}")
        self.assertEqual((done.code, done.out), (1, ""))
        self.assertIn("connection_refused", done.err)
        self.refuse(["backup", "-o", str(self.folder)], "is not a regular file")
        self.assertEqual(os.listdir(self.folder), [])


if __name__ == "__main__":
    main()
