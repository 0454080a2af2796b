"""Nodes of the store as processes."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import support
from support import PATIENCE, CliTest, piccolo

sys.path.append(str(Path(__file__).resolve().parents[1]))
from ports import free_ports  # noqa: E402


def redis(port, *words):
    """What redis-cli prints."""
    command = ["redis-cli", "-p", str(port), *words]
    return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False).stdout.rstrip("\n")


def runs(pid):
    """Whether there is such a process. One that nobody has waited for does not run any more."""
    try:
        return Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rsplit(")", 1)[1].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class StoreTest(CliTest):
    def setUp(self):
        if not shutil.which("redis-cli"):
            self.skipTest("no redis-cli: install redis-tools")
        folder = tempfile.TemporaryDirectory(prefix="piccolo-cli-")
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def wait_until(self, condition, what):
        """Returns what `condition` returns when that is true."""
        end = time.monotonic() + PATIENCE
        while not (value := condition()):
            self.assertLess(time.monotonic(), end, f"waited in vain until {what}")
            time.sleep(0.02)
        return value

    def start(self, *words, **more):
        settings = {"cwd": self.folder, "stdin": subprocess.DEVNULL, "text": True} | more
        child = subprocess.Popen([support.PICCOLO, *words], **settings)
        self.addCleanup(child.wait)
        self.addCleanup(child.kill)
        return child

    def start_node(self, *words):
        """A store with one member, which has data in the folder `data`. Returns it and its ports."""
        port = free_ports(2)
        node = self.start("node", "--directory", "data", "--bind-port", str(port), "--client-port", str(port + 1), *words,
                          stderr=subprocess.DEVNULL)  # fmt: skip
        self.wait_until(lambda: piccolo("status", f"127.0.0.1:{port + 1}").code == 0, "the node is the leader")
        return node, port, port + 1

    def restart_with_hosts(self, node, port, *others):
        """Lets the only member, from `start_node`, also list these ports, so that the store can grow."""
        node.terminate()
        self.assertEqual(node.wait(PATIENCE), 0)
        peers = [word for host in (port, *others) for word in ("--peer", f"127.0.0.1:{host}")]
        node = self.start("node", "--directory", "data", "--bind-port", str(port), "--client-port", str(port + 1), *peers,
                          stderr=subprocess.DEVNULL)  # fmt: skip
        self.wait_until(lambda: piccolo("status", f"127.0.0.1:{port + 1}").code == 0, "the node is the leader again")
        return node

    def members(self, port):
        """What `piccolo status` says, by address of the member."""
        status = json.loads(piccolo("status", "--json", f"127.0.0.1:{port}").out)
        return {member["address"]: member for member in status["members"]}


class Demo:
    """`piccolo demo`, when it has started."""

    def __init__(self, test, *words):
        self.process = test.start("demo", *words, stdout=subprocess.PIPE, env=os.environ | {"TMPDIR": str(test.folder)})
        test.addCleanup(self.process.stdout.close)
        self.text = self.read_until("Ctrl-C stops the demo.")
        self.nodes = {  # name: (port, process)
            name: (int(port), int(pid))
            for name, port, pid in re.findall(r"^  (n\d) +127\.0\.0\.1:(\d+) +(\d+)$", self.text, re.MULTILINE)
        }
        test.assertEqual(list(self.nodes), ["n1", "n2", "n3"], self.text)
        self.leader = re.search(r"^(n\d) is the leader\.", self.text, re.MULTILINE)[1]

    def read_until(self, text):
        """Returns everything up to the line with this text."""
        read = ""
        for line in self.process.stdout:
            read += line
            if text in line:
                return read
        raise AssertionError(f"the demo ended before it said `{text}`:\n{read}")

    def end(self, number=signal.SIGINT):
        self.process.send_signal(number)
        return self.process.wait(PATIENCE)
