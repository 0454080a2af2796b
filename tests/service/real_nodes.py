"""What the tests of the real journal and gateway share. Their only argument is the directory of the programs."""

import socket
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

from prometheus_client.parser import text_string_to_metric_families

BIN = Path(sys.argv.pop(1)).resolve()


class RealNodes(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.nodes = {}
        self.create_certificates("tls")

    def create_certificates(self, into):
        subprocess.run([BIN / "piccolo", "certs", "127.0.0.1", "-o", into], cwd=self.directory, check=True, capture_output=True)

    def reserve_port(self):
        """Bound, but not listening: no other test gets the port, and a node can listen there."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def spawn(self, program, *words):
        process = self.enterContext(subprocess.Popen([BIN / program, *words], cwd=self.directory, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def start_node(self, name, command, address, hosts):
        config = self.directory / f"{name}.toml"
        config.write_text(f"[discovery]\nhosts = {list(hosts)}\nbind_port = {address.split(':')[1]}\n[timing]\nretry = '20ms'\n")
        self.nodes[name] = self.spawn(*command, "--config", config, "--identity", "tls/member-127.0.0.1", "--directory", name)
        self.wait_for_line(name, "Serving RPC")

    def wait_for_line(self, name, words):
        self.assertTrue(any(words in line for line in self.nodes[name].stderr), words)

    def metric(self, address, name, **labels):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}/metrics") as page:
            samples = [each for family in text_string_to_metric_families(page.read().decode()) for each in family.samples]
        [value] = [each.value for each in samples if (each.name, each.labels) == (name, labels)]
        return value
