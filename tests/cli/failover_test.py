"""`status`, `member` and `backup` when a member closes their connections, as it does at a failover."""

import socket
import socketserver
import threading

from store_support import StoreTest, free_ports, redis
from support import main, piccolo


class Relay(socketserver.BaseRequestHandler):
    """Passes a request on. The first reply to each command is cut short, and the next ones may show an election."""

    def handle(self):
        request = self.request.recv(4096)
        command = request.split(b"\r\n")[2]
        with socket.create_connection(("127.0.0.1", self.server.node)) as node:
            node.sendall(request)
            node.shutdown(socket.SHUT_WR)
            reply = node.makefile("rb").read()
        if command not in self.server.cut:
            self.server.cut.add(command)
            self.server.meanwhile(command)
            reply = reply[:-3]
        elif command == b"INFO" and self.server.replies_as_candidate > 0:
            self.server.replies_as_candidate -= 1
            info = reply.split(b"\r\n", 1)[1][:-2].replace(b"role:leader", b"role:candidate")
            reply = b"$%d\r\n%s\r\n" % (len(info), info)
        self.request.sendall(reply)


class Failover(StoreTest):
    def setUp(self):
        super().setUp()
        self.node, self.peer_port, self.port = self.start_node()
        redis(self.port, "SET", "color", "green")
        self.relay = socketserver.TCPServer(("127.0.0.1", 0), Relay)
        self.relay.node, self.relay.cut, self.relay.meanwhile = self.port, set(), lambda _: None
        self.relay.replies_as_candidate = 0
        threading.Thread(target=self.relay.serve_forever).start()
        self.addCleanup(self.relay.server_close)
        self.addCleanup(self.relay.shutdown)

    def succeed(self, *words, cut):
        done = piccolo(*words, f"127.0.0.1:{self.relay.server_address[1]}")
        self.assertEqual(done.code, 0, done)
        self.assertEqual(self.relay.cut, {b"INFO", cut})

    def test_status(self):
        self.succeed("status", cut=b"SET")

    def test_commands_wait_for_an_election(self):
        self.relay.cut = {b"INFO", b"SET", b"BACKUP", b"MEMBER"}
        for words in (["status"], ["backup", "-o", str(self.folder / "backup")],
                      ["member", "lead", f"127.0.0.1:{self.peer_port}"]):
            with self.subTest(words[0]):
                self.relay.replies_as_candidate = 3
                done = piccolo(*words, f"127.0.0.1:{self.relay.server_address[1]}")
                self.assertEqual((done.code, self.relay.replies_as_candidate), (0, 0), done)

    def test_a_backup_begins_again(self):
        repeated, direct = self.folder / "repeated", self.folder / "direct"
        self.succeed("backup", "-o", str(repeated), cut=b"BACKUP")
        piccolo("backup", "-o", str(direct), f"127.0.0.1:{self.port}")
        self.assertEqual(repeated.read_bytes(), direct.read_bytes())

    def test_a_change_whose_reply_is_lost_is_no_mistake(self):
        port = free_ports(2)
        member = f"127.0.0.1:{port}"
        self.restart_with_hosts(self.node, self.peer_port, port)
        self.start("node", "--directory", "second", "--bind-port", str(port), "--client-port", str(port + 1),
                   "--peer", member, "--peer", f"127.0.0.1:{self.peer_port}")
        self.relay.meanwhile = lambda command: command == b"MEMBER" and self.wait_until(
            lambda: redis(self.port, "INFO").count("part=voter") == 2, "the member is added")
        self.succeed("member", "add", member, cut=b"MEMBER")


if __name__ == "__main__":
    main()
