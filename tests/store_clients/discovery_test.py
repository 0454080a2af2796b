"""Client libraries that know all members lock again after their member is killed or frozen, and after the majority was lost.

The programs in discovering/ take a new lock in each round, and print `NAME: ok`, `NAME: failed ERROR` or `NAME: wrong`.
The test prints how long each library took, for the table in docs/results/benchmarks.md, but does not depend on it.
"""

import collections
import shutil
import signal
import statistics
import subprocess
import threading
import time

import manual
from store_support import StoreTest, free_ports, redis
from support import main

HOSTS = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
REPEATS = 5
PROGRAMS = [["pkg/bin/python3", "-B", "locks.py"], ["node", "locks.mjs"], ["php", "locks.php"]]
LIBRARIES = ["redis-py, Sentinel", "redis-py, Cluster", "ioredis, Sentinel", "ioredis, Cluster", "node-redis, Sentinel",
             "Valkey GLIDE, Cluster", "redis-semaphore's Mutex", "redis-semaphore's Semaphore", "Symfony Lock"]  # fmt: skip


class Discovery(StoreTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(manual.HERE / "discovering", self.folder, dirs_exist_ok=True)
        manual.provide(self.folder)
        self.port = free_ports(3) + 1
        self.members = {}
        self.locked_at = collections.defaultdict(list)
        self.wrong = []

    def start_member(self, host, settings=""):
        peers = [f"{each}:{self.port - 1}" for each in HOSTS]
        (self.folder / f"{host}.toml").write_text(
            f'[discovery]\nhosts = {peers}\nbind_host = "{host}"\nbind_port = {self.port - 1}\n'
            f'[store]\ndirectory = "{host}"\nclient_host = "{host}"\nclient_port = {self.port}\npassword = "secret"\n'
            f'sentinel_name = "mymaster"\nsentinel_port = {self.port + 1}\n{settings}', encoding="utf-8")  # fmt: skip
        self.members[host] = self.start("node", "-c", f"{host}.toml", stderr=subprocess.DEVNULL)

    def ask(self, host, *words):
        return redis(self.port, "-h", host, "-a", "secret", *words)

    def leader(self):
        """Waits until all members work."""
        self.wait_until(lambda: all(self.ask(host, "SET", "ready", "yes", "EX", "9") == "OK" for host in HOSTS), "all work")
        return self.wait_until(lambda: [host for host in HOSTS if "raft_role:leader" in self.ask(host, "INFO")], "one leads")[0]

    def kill(self, host):
        self.members[host].kill()
        self.members[host].wait()

    def start_program(self, words):
        program = subprocess.Popen([*words, str(self.port), *HOSTS], cwd=self.folder, stdout=subprocess.PIPE, text=True)
        self.addCleanup(program.wait)
        self.addCleanup(program.kill)

        def read():
            with program.stdout:
                for line in program.stdout:
                    name, _, outcome = line.strip().partition(": ")
                    if outcome == "ok":
                        self.locked_at[name].append(time.monotonic())
                    elif outcome == "wrong":
                        self.wrong.append(name)

        threading.Thread(target=read, daemon=True).start()

    def seconds_until_locked(self):
        """The first lock can be from before, so this counts until the second."""
        start = time.monotonic()
        before = {name: len(self.locked_at[name]) for name in LIBRARIES}
        for name in LIBRARIES:
            self.wait_until(lambda: len(self.locked_at[name]) >= before[name] + 2, f"{name} locks")
        return {name: self.locked_at[name][before[name] + 1] - start for name in LIBRARIES}

    def after_kill(self):
        self.kill(host := self.leader())
        seconds = self.seconds_until_locked()
        self.start_member(host)
        return seconds

    def after_freeze(self):
        member = self.members[self.leader()]
        member.send_signal(signal.SIGSTOP)
        seconds = self.seconds_until_locked()
        member.send_signal(signal.SIGCONT)
        return seconds

    def after_lost_majority(self):
        leader = self.leader()
        others = [host for host in HOSTS if host != leader]
        for host in others:
            self.kill(host)
        self.wait_until(lambda: self.ask(leader, "GET", "ready").startswith("TRYAGAIN"), "the store is down")
        before = {name: len(self.locked_at[name]) for name in LIBRARIES}
        self.assertRegex(self.ask(leader, "SET", "ready", "no"), "^TRYAGAIN")
        self.assertEqual([name for name in LIBRARIES if len(self.locked_at[name]) > before[name] + 1], [])
        for host in others:
            self.start_member(host)
        return self.seconds_until_locked()

    def test_libraries_lock_again(self):
        for host in HOSTS:
            self.start_member(host)
        self.leader()
        for words in PROGRAMS:
            self.start_program(words)
        self.seconds_until_locked()
        faults = [self.after_kill, self.after_freeze, self.after_lost_majority]
        columns = [[fault() for _ in range(REPEATS)] for fault in faults]
        print("\n| library | killed | frozen | majority returns |\n| --- | --- | --- | --- |")
        for name in LIBRARIES:
            cells = [[run[name] for run in column] for column in columns]
            print("|", name, "|", *(f"{statistics.median(cell):.1f} ({max(cell):.1f}) |" for cell in cells))
        self.assertEqual(self.wrong, [])

    def test_a_cluster_client_leaves_a_member_that_is_cut_off(self):
        for host in HOSTS:
            self.start_member(host, "cluster_redirects = true")
        leader = self.leader()
        self.start_program(["node", "redirected.mjs"])
        locks = self.locked_at["node-redis, Cluster"]
        self.wait_until(lambda: locks, "it locks")
        self.assertEqual(self.ask(leader, "MEMBER", "REMOVE", f"{leader}:{self.port - 1}"), "OK")
        self.wait_until(lambda: self.ask(leader, "GET", "ready").startswith("MOVED"), "the old leader redirects")
        before = len(locks)
        self.wait_until(lambda: len(locks) >= before + 2, "it locks again")


if __name__ == "__main__":
    main()
