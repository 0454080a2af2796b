"""A node logs each change of a peer's state once, at the default level or above, however often it retries."""

import re
import signal
import socket
import threading
import unittest

from support import Node, config, free_ports

RETRY = '[timing]\nretry = "20ms"\n'
ATTEMPT = "Connecting to external node ["


def changes(node):
    """The lines of the default level after the start, without time and level."""
    lines = re.findall(r"(?m)^\[[^]]*\] \[(?:info|warning|warn|error)\] \[\w+\] (.*)$", node.log())
    of_start = re.compile("Configuration read|Binding|Server bound|Not connecting|connections_max")
    return [line for line in lines if not of_start.match(line)]


def echo(stream):
    stream.sendall(stream.recv(4, socket.MSG_WAITALL))


class PeerLog(unittest.TestCase):
    def setUp(self):
        self.port = free_ports(2)
        self.peer = f"127.0.0.1:{self.port + 1}"

    def start(self, port, hosts, timing, *options):
        node = Node(config(hosts, port, timing=RETRY + timing), *options)
        self.addCleanup(node.__exit__)
        node.wait_for(f"Server bound on 127.0.0.1:{port}")
        return node

    def watch(self, timing="", *options):
        return self.start(self.port, [self.peer], timing, *options)

    def start_peer(self, timing=""):
        return self.start(self.port + 1, [], timing)

    def fake_peer(self, serve):
        """`serve` gets each connection, which is then closed."""
        listener = socket.create_server(("127.0.0.1", self.port + 1))

        def accept():
            while True:
                try:
                    stream, _ = listener.accept()
                except OSError:
                    return
                with stream:
                    try:
                        serve(stream)
                    except OSError:
                        pass

        thread = threading.Thread(target=accept, daemon=True)
        thread.start()
        self.addCleanup(listener.close)
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)

    def test_a_peer_that_comes_late_dies_and_returns(self):
        node = self.watch('hold = "1h"\n')
        node.wait_for(ATTEMPT, times=3)
        for verb in ("Connected", "Reconnected", "Reconnected"):
            peer = self.start_peer()
            node.wait_for(f"{verb} to peer [{self.peer}]")
            peer.end(signal.SIGKILL)
            node.wait_for(ATTEMPT, times=3)
        lost = f"Lost peer [{self.peer}]: the connection broke (end_of_stream)"
        back = f"Reconnected to peer [{self.peer}]"
        self.assertEqual(changes(node), [f"Cannot reach peer [{self.peer}]: connecting failed (connection_refused)",
                                         f"Connected to peer [{self.peer}]", lost, back, lost, back, lost])  # fmt: skip

    def test_these_lines_have_the_default_level_and_a_stop_loses_no_peer(self):
        self.start_peer()
        node = self.watch('hold = "1h"\n', "--log-level", "info")
        node.wait_for(f"Connected to peer [{self.peer}]")
        self.assertEqual(node.end(), 0)
        self.assertEqual(node.count("peer ["), 1, node.log())

    def test_planned_ends_of_connections_are_no_change(self):
        self.start_peer()
        node = self.watch('hold = "10ms"\n')
        node.wait_for(ATTEMPT, times=4)
        self.assertEqual(changes(node), [f"Connected to peer [{self.peer}]"])

    def test_two_entries_of_one_peer_are_logged_as_one(self):
        peer = self.start_peer()
        node = self.start(self.port, [self.peer, f"localhost:{self.port + 1}", self.peer], 'hold = "10ms"\n')
        node.wait_for("Shutting down remote connection", times=8)
        peer.end(signal.SIGKILL)
        node.wait_for("Lost peer")
        node.wait_for("failed: connection_refused", times=8)
        self.assertEqual([line.split()[0] for line in changes(node)], ["Connected", "Lost"])
        self.assertLessEqual(node.count("connected under another name"), 3, node.log())

    def test_a_silent_peer_is_never_up(self):
        self.fake_peer(lambda stream: stream.recv(100, socket.MSG_WAITALL))
        node = self.watch('reply_timeout = "20ms"\n')
        node.wait_for(ATTEMPT, times=4)
        self.assertEqual(changes(node), [f"Cannot reach peer [{self.peer}]: no correct echo (timed_out)"])

    def test_a_peer_with_a_wrong_echo_is_never_up(self):
        self.fake_peer(lambda stream: stream.sendall(bytes(byte ^ 1 for byte in stream.recv(4, socket.MSG_WAITALL))))
        node = self.watch()
        node.wait_for(ATTEMPT, times=4)
        self.assertEqual(changes(node), [f"Cannot reach peer [{self.peer}]: no correct echo (bad_message)"])

    def test_a_peer_that_is_back_before_the_next_attempt_is_lost_each_time(self):
        self.fake_peer(echo)
        node = self.watch()
        node.wait_for(ATTEMPT, times=6)
        self.assertEqual([line.split()[0] for line in changes(node)][:7], ["Connected", *["Lost", "Reconnected"] * 3])


if __name__ == "__main__":
    unittest.main()
