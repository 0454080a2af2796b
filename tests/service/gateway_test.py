"""Three real nodes of examples/gateway get a new authority and a rolling restart, under load: gateway_test.py BIN"""

import itertools
import shutil
import signal
import socket
import ssl
import threading
import unittest
from contextlib import closing

import websocket
from real_nodes import RealNodes

NAMES = ("n1", "n2", "n3")


class Gateway(RealNodes):
    def setUp(self):
        super().setUp()
        self.create_certificates("new")
        self.old_ca, self.new_ca = ((self.directory / each / "ca.crt").read_text() for each in ("tls", "new"))
        self.rpc, self.web, self.http = ({name: self.reserve_port() for name in NAMES} for _ in range(3))
        self.confirmed = {name: set() for name in NAMES}
        self.connections = 0
        self.is_up = dict.fromkeys(NAMES, False)
        self.is_done = False
        self.changed = threading.Condition()
        for name in NAMES:
            self.start(name)

    def start(self, name):
        command = ["gateway_node", "--web", self.web[name], "--metrics", self.http[name]]
        self.start_node(name, command, self.rpc[name], [self.rpc["n1"]])
        with self.changed:
            self.is_up[name] = True
            self.changed.notify_all()

    def connect(self, name, authorities):
        plain = socket.create_connection(self.web[name].split(":"))
        secure = ssl.create_default_context(cadata=authorities).wrap_socket(plain, server_hostname="127.0.0.1")
        return closing(websocket.create_connection(f"ws://{self.web[name]}/", socket=secure))

    def publish(self, name):
        lines = (f"{name}-{number} hello" for number in itertools.count())
        while not self.is_done:
            with self.changed:
                self.changed.wait_for(lambda: self.is_up[name] or self.is_done)
                self.connections += 1
            try:
                with self.connect(name, self.old_ca + self.new_ca) as web:
                    while not self.is_done:
                        line = next(lines)
                        web.send(line)
                        while web.recv() != f"ok {line}":
                            pass
                        with self.changed:
                            self.confirmed[name].add(line)
                            self.changed.notify_all()
            except (OSError, websocket.WebSocketException):
                continue

    def wait_for_load(self):
        with self.changed:
            wanted = {name: len(lines) + 20 for name, lines in self.confirmed.items() if self.is_up[name]}
            self.changed.wait_for(lambda: all(len(self.confirmed[name]) >= count for name, count in wanted.items()))

    def reload(self, outcome="Reloaded the certificates"):
        for name in NAMES:
            self.nodes[name].send_signal(signal.SIGHUP)
            for _ in ("for nodes", "for clients"):
                self.wait_for_line(name, outcome)
        self.wait_for_load()

    def change_authority(self):
        authority = self.directory / "tls/ca.crt"
        authority.write_text("damaged")
        self.reload("Keeping the old certificates: tls/ca.crt")
        authority.write_text(self.old_ca + self.new_ca)
        self.reload()
        for each in self.directory.glob("new/member-*"):
            shutil.move(each, self.directory / "tls" / each.name)
        self.reload()
        authority.write_text(self.new_ca)
        self.reload()

    def test_no_confirmed_message_is_lost(self):
        for name in NAMES * 2:
            self.wait_for_line(name, "Connected to peer")
        clients = [threading.Thread(target=self.publish, args=[name], daemon=True) for name in NAMES]
        for each in clients:
            each.start()
        self.wait_for_load()
        self.change_authority()
        self.assertEqual(self.connections, len(NAMES))
        for name in NAMES:
            self.assertEqual([self.metric(self.http[name], each) for each in ("peers_connected", "peer_losses_total")], [2, 0])
            self.assertRaises(ssl.SSLCertVerificationError, self.connect, name, self.old_ca)
        for name in NAMES:
            self.is_up[name] = False
            self.nodes[name].terminate()
            self.assertEqual(self.nodes[name].wait(), 0)
            self.wait_for_load()
            self.start(name)
            self.wait_for_load()
        self.is_done = True
        for each in clients:
            each.join()
        for name in NAMES:
            missing = {f"is {line}" for lines in self.confirmed.values() for line in lines}
            print(f"waiting for {len(missing)} confirmed messages at {name}", flush=True)
            with self.connect(name, self.new_ca) as web:
                while missing:
                    missing.discard(web.recv())


unittest.main()
