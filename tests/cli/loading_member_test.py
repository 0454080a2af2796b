"""`status` and `member add` go by what a member has applied. Stand-ins play members that stay in the middle of loading."""

import socketserver
import threading

from support import CliTest, main, piccolo

LEADER, NEW = "127.0.0.1:1", "127.0.0.1:2"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        while count := self.rfile.readline():
            words = [(self.rfile.readline(), self.rfile.readline())[1].strip() for _ in range(int(count[1:]))]
            self.wfile.write(self.server.answer(words))


class LoadingMember(CliTest):
    def setUp(self):
        self.part = "voter"
        self.applied = {LEADER: 9, NEW: 0}
        self.clients = {address: self.serve(address) for address in self.applied}

    def serve(self, address):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        server.answer = lambda words: self.answer(address, words)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_address[1]}"

    def answer(self, address, words):
        if words[0] == b"MEMBER":
            self.part = "voter"
        if words[0] != b"INFO":
            return b"+OK\r\n"
        lines = ["# Piccolo", f"role:{'leader' if address == LEADER else 'follower'}", f"leader:{LEADER}", "commit_index:9",
                 "last_index:9", "configuration_index:9", f"applied_index:{self.applied[address]}"]
        for number, (member, clients) in enumerate(self.clients.items()):
            lines.append(f"member{number}:address={member},client_address={clients},match_index=9,"
                         f"part={self.part if member == NEW else 'voter'},state={'self' if member == address else 'connected'}")
        text = "".join(f"{line}\r\n" for line in lines)
        return f"${len(text)}\r\n{text}\r\n".encode()

    def test_status(self):
        done = piccolo("status", self.clients[LEADER])
        self.assertEqual(done.code, 1)
        self.assertIn(f"{NEW} is still loading its data", done.out)
        self.applied[NEW] = 9
        self.succeed("status", self.clients[LEADER])

    def test_member_add(self):
        self.part = "none"
        done = piccolo("member", "add", NEW, self.clients[LEADER], "--timeout", "1")
        self.assertEqual(done.code, 1)
        self.assertIn(f"{NEW} votes, but is still loading its data", done.out + done.err)
        self.part, self.applied[NEW] = "none", 9
        self.assertIn(f"{NEW} is a member", self.succeed("member", "add", NEW, self.clients[LEADER]))


if __name__ == "__main__":
    main()
