"""Client libraries with their default settings work on all members while the leader is killed, again and again.

A workload prints a line for each round: `NAME@PORT ok`, `NAME@PORT failed ERROR` or `NAME@PORT wrong WHAT`.
"""

import collections
import re
import shutil
import subprocess
import sys
import threading
from pathlib import Path

from manual import install_npm
from store_support import StoreTest
from support import main
from three_members import ThreeMembers

HERE = Path(__file__).resolve().parent
FAILOVERS = 3
ROUNDS = 10  # of each workload on each member, between two failovers
# What a client may see when a member dies.
EXPECTED_ERRORS = r"UNKNOWN|TRYAGAIN|ConnectionError|Socket closed|ECONNRE|EPIPE|MaxRetries|waiting to be sent|Lock\w*Error"


class Failover(StoreTest):
    def check(self, command, names):
        members = ThreeMembers(self)
        workload = subprocess.Popen([*command, *map(str, members.ports)], stdout=subprocess.PIPE, text=True)
        self.addCleanup(workload.wait)
        self.addCleanup(workload.kill)
        lines = collections.Counter()

        def count():
            with workload.stdout:
                for line in workload.stdout:
                    lines[line.strip()] += 1

        def wait_for_rounds(ports):
            goals = {line: lines[line] + ROUNDS for line in (f"{name}@{port} ok" for name in names for port in ports)}
            self.wait_until(lambda: workload.poll() is not None or all(lines[line] >= goal for line, goal in goals.items()),
                            f"all of {list(goals)} make progress")  # fmt: skip
            self.assertIsNone(workload.poll())

        reader = threading.Thread(target=count, daemon=True)
        reader.start()
        wait_for_rounds(members.ports)
        for _ in range(FAILOVERS):
            killed = members.kill_leader()
            wait_for_rounds(members.processes)
            members.start(killed)
            wait_for_rounds(members.ports)
        workload.kill()
        reader.join()

        totals = collections.Counter()
        for line, times in lines.items():
            totals[re.sub(r"[@:]\d+", "", line)] += times
        for line, times in sorted(totals.items()):
            print(f"{times:6} {line}")
        self.assertEqual([line for line in totals if not re.match(rf"\S+ (ok$|failed .*({EXPECTED_ERRORS}))", line)], [])

    def test_redis_py(self):
        self.check([sys.executable, "-B", HERE / "workloads.py"], ["lock", "pipeline"])

    def test_npm(self):
        workloads = shutil.copy(HERE / "workloads.mjs", install_npm())
        self.check(["node", workloads], ["redlock", "limiter-ioredis", "limiter-node-redis", "sessions"])


if __name__ == "__main__":
    main()
