"""The real members of `./dev test-long replication`: tests/upgrade/own_network python3 long_test.py BIN OLD_TALLY

OLD_TALLY is the tally_node of the previous release, which tests/upgrade/build_tally builds."""

import itertools
import json
import os
import resource
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from real_group import TALLY, Group

OLD = Path(sys.argv.pop(1)).resolve()


class Upgrade(Group):
    """The steps of an upgrade, while the clients in `self.loads` run."""

    def see_progress(self):
        for load in self.loads:
            load.see_progress()

    def kill_leader(self):
        """It comes back with the same command line."""
        name = self.until_ready()
        self.stop(name, signal.SIGKILL)
        self.see_progress()
        self.start_again(name)

    def start_again(self, name):
        program, *words = self.nodes[name].args
        with open(self.directory / f"{name}.log", "a") as log:
            self.nodes[name] = self.spawn(*words, program=program, stderr=log)

    def lose_disk(self, name):
        """The member then gets a snapshot from the leader."""
        self.until_ready()
        self.stop(name, signal.SIGKILL)
        shutil.rmtree(self.directory / name)
        self.start_again(name)
        self.see_progress()

    def replace(self, name, how, *words, **program):
        """The replaced member leads once, and is killed as the leader."""
        self.until_ready()
        self.stop(name, how)
        self.start(name, *words, **program)
        self.until_ready()
        self.ask("member lead", self.address[name])
        self.see_progress()
        self.kill_leader()

    def assert_counts(self, totals):
        """`totals` has the number of acknowledged commands of each load, by the name of its counters."""
        for name in self.members:  # each answers from its own data
            self.until_ready(commands=sum(totals.values()) + 1)
            self.ask("member lead", self.address[name])
            for key, total in totals.items():
                self.assertEqual(sum(int(self.ask("call", "Get", f"{key} {task}")) for task in range(16)), total)
            self.assertNotRegex(self.log(name), "diverged|differs|Repairing")


class RollingUpgrade(Upgrade):
    tls = True

    def assert_not_upgraded(self, why):
        self.until_ready(version=1, format=2)
        self.until_status(lambda status: why in (status["held_back"] or ""))

    def upgrade(self, version):
        self.members = list("abc")
        for name in self.members:
            self.start(name, program=OLD)
        self.loads = [self.start_load(OLD), self.start_load(env=os.environ | {"TALLY_COUNTERS": "new"})]
        self.see_progress()
        self.kill_leader()

        # Old members hold the group back, and exchange snapshots with the new program.
        self.replace("a", signal.SIGKILL, version)
        for leader, follower in "ab", "ba":
            self.until_ready()
            self.ask("member lead", self.address[leader])
            self.lose_disk(follower)
        self.until_ready(version=1, format=2)

        for name, how in zip("abc", (signal.SIGTERM, signal.SIGKILL, signal.SIGTERM)):
            self.replace(name, how, version, "--hold-versions")
        if version != "1":
            self.assert_not_upgraded("runs with --hold-versions")
        self.ask("backup", "held")
        self.expect(0, "restore", "held", "--directory", "d", "--address", self.address["d"], version="1", program=OLD)

        for name in self.members:  # the way back
            self.replace(name, signal.SIGKILL, "1", program=OLD)
        self.until_ready(version=1, format=2)

        for name in self.members:
            self.replace(name, signal.SIGTERM, version)
        self.until_ready(version=int(version), format=2)
        self.lose_disk("a")
        self.until_status(lambda status: status["healthy"])
        self.ask("call", "Add", "stop", "1", program=OLD)
        totals = [load.total() for load in self.loads]
        self.assert_counts(dict(zip(("counter", "new"), totals)))
        print(f"to version {version}: {totals[0]} commands of old clients, and {totals[1]} of new ones")

    def assert_old_program_is_refused(self):
        self.stop("c")
        before = self.files("c")
        print(self.expect(1, *self.serve_words("c"), version="1", program=OLD).splitlines()[-1])
        self.assertEqual(self.files("c"), before)

        shutil.rmtree(self.directory / "c")  # it does not get the state from the others either
        self.start("c", "1", program=OLD)
        status = self.until_status(lambda status: any("knows only" in each for each in status["problems"]))
        print(*status["problems"])
        self.assertEqual(self.ask("call", "Add", "stop", "1"), "2")
        [row] = self.until_status(lambda status: True, to=["c"])["members"]
        self.assertEqual([row["ready"], row["commands"]], [False, 0])

    def test_only_the_library(self):
        self.upgrade("1")

    def test_the_state_machine_too(self):
        self.upgrade("2")
        self.assert_old_program_is_refused()


class ChangelogSteps(Upgrade):
    """A group that runs with the default options of 0.7.0 needs the steps of the changelog."""

    administrators = None

    def start_old_group(self):
        self.members = list("abc")
        for name in self.members:
            self.start(name, program=OLD)
        self.loads = [self.start_load(OLD)]
        self.see_progress()
        self.ask("backup", "copy", program=OLD)

    def disturb_mixed_group(self):
        """Each member leads once, and serves the tools of both releases. Then a follower is killed, and then the leader."""
        for leader, follower in "ab", "bc", "ca":
            for tool in OLD, TALLY:
                self.until_ready()
                self.ask("member lead", self.address[leader], program=tool)
                self.ask("backup", "copy", program=tool)
            self.stop(follower, signal.SIGKILL)
            self.see_progress()
            self.start_again(follower)
            self.kill_leader()

    def finish(self):
        self.until_ready()
        self.ask("call", "Add", "stop", "1")
        total = self.loads[0].total()
        self.assert_counts({"counter": total})
        for tool in OLD, TALLY:
            while not json.loads(self.ask("status", "--json", code=None, program=tool))["healthy"]:
                self.until_ready()
        print(f"{type(self).__name__}: {total} commands")


class WithoutTls(ChangelogSteps):
    ports = itertools.count(7000)

    def reserve_port(self):
        """Only tests/upgrade/own_network has this address, so the members are never exposed."""
        return f"192.0.2.1:{next(self.ports)}"

    def test_no_tls_is_added_with_the_new_program(self):
        self.start_old_group()
        self.stop("a")
        self.assertIn("add --no-tls", self.expect(2, *self.serve_words("a"), version="1"))
        self.start("a", "1", "--no-tls")
        self.disturb_mixed_group()

        self.until_ready()
        self.stop("a")  # the way back
        self.assertIn("--no-tls", self.expect(2, *self.serve_words("a"), "--no-tls", version="1", program=OLD))
        self.start("a", program=OLD)

        for name in self.members:
            self.replace(name, signal.SIGKILL, "1", "--no-tls")
        self.finish()


class WithAdministrators(ChangelogSteps):
    tls = True
    leader_timeout = "1s"

    def ask_as(self, identity, code, *words, **how):
        return self.expect(code, *words, *(self.client[name] for name in self.members), "--timeout", "60s",
                           "--identity", f"tls/{identity}", **how)

    def assert_access(self, leader, permitted, refused=()):
        """Checks which certificates this leader lets take a backup, with the tools of both releases."""
        self.until_ready()
        self.ask_as(permitted[0], 0, "member", "lead", self.address[leader])
        for tool in OLD, TALLY:
            for identity in permitted:
                self.ask_as(identity, 0, "backup", "copy", program=tool)
            for identity in refused:
                self.assertIn("`administrators`", self.ask_as(identity, 1, "backup", "copy", program=tool))

    def test_administrators_are_named_first(self):
        member, client = "member-127.0.0.1", "client-app"
        self.start_old_group()

        # Without the step, a client certificate is refused whenever the upgraded member leads.
        self.stop("a")
        self.start("a")
        self.assert_access("b", [member, client])
        # The old leader hands over, and the new one then refuses to confirm that. The command must not deny the change.
        self.assertIn("not been confirmed", self.ask_as(client, 3, "member", "lead", self.address["a"]))
        self.assert_access("a", [member], refused=[client])

        # An old leader admits only the listed names.
        self.stop("a")
        self.start("a", "1", "--administrators", "app", program=OLD)
        self.assert_access("a", [client], refused=[member])

        self.administrators = "app,127.0.0.1"
        for name in self.members:
            self.until_ready()
            self.stop(name)
            self.start(name, program=OLD)
        self.replace("a", signal.SIGTERM, "1")
        for leader in "ab":
            self.assert_access(leader, [member, client])
        self.disturb_mixed_group()
        for name in "bc":
            self.replace(name, signal.SIGKILL, "1")
        self.finish()


class Crowd(Group):
    leader_timeout = "2s"

    def test_5000_clients(self):
        self.assertGreaterEqual(resource.getrlimit(resource.RLIMIT_NOFILE)[1], 6000, "raise `ulimit -Hn`")
        self.members = list("abc")
        for name in self.members:
            self.start(name, "2")
        self.until_ready()
        addresses = [self.client[name] for name in self.members]
        crowds = [self.spawn("crowd", "1000", *addresses, stdout=subprocess.PIPE) for _ in range(5)]
        for crowd in crowds:
            self.assertEqual(crowd.stdout.readline(), "1000 clients were served\n")
        self.until_status(lambda status: status["healthy"] and all(row["connected_clients"] >= 5000 for row in status["members"]))
        print(self.ask("status"))
        print(self.ask("backup", "copy"))

        self.stop(self.until_ready(), signal.SIGKILL)
        self.ask("call", "Add", "stop", "1")
        for crowd in crowds:
            self.assertEqual((crowd.stdout.read(), crowd.wait()), ("1000 clients were served\n", 0))
        self.assertEqual(self.ask("call", "Get", "crowd"), "10000")

        self.expect(0, "restore", "copy", "--directory", "d", "--address", self.address["d"])
        self.start("d", "2", members=["d"])
        self.assertEqual(self.ask("call", "Get", "crowd", to=["d"]), "5000")


unittest.main()
