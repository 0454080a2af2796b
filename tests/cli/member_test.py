"""`piccolo member`: the members of a running store change."""

import os
import signal

from store_support import Demo, StoreTest, free_ports, redis, runs
from support import main, piccolo


class Member(StoreTest):
    def join(self, name, port, *hosts):
        """A new node that knows these members."""
        peers = [word for host in (port, *hosts) for word in ("--peer", f"127.0.0.1:{host}")]
        words = ["--directory", name, "--bind-port", str(port), "--client-port", str(port + 1), *peers]
        log = (self.folder / f"{name}.log").open("w", encoding="utf-8")
        self.addCleanup(log.close)
        return self.start("node", *words, stderr=log)

    def start_first(self, others):
        """A store of one member that lists so many others. Returns the node, its two ports, and the peer port of each other."""
        node, first, first_client = self.start_node()
        base = free_ports(2 * others)
        ports = range(base, base + 2 * others, 2)
        return self.restart_with_hosts(node, first, *ports), first, first_client, *ports

    def member(self, action, port, client_port, *more, code=0):
        done = piccolo("member", action, f"127.0.0.1:{port}", f"127.0.0.1:{client_port}", *more)
        self.assertEqual(done.code, code, done)
        return done.out + done.err

    def test_a_member_is_added_leads_and_replaces_the_first(self):
        _, first, first_client, second = self.start_first(1)
        redis(first_client, "SET", "color", "green")
        self.assertIn("is not a member; the members are", self.member("remove", second, first_client, code=2))
        self.assertIn("is the last member", self.member("remove", first, first_client, code=2))
        self.join("second", second, first)
        self.assertEqual(self.member("add", second, first_client).splitlines()[0], f"127.0.0.1:{second} is a member")
        self.assertIn("is a member already", self.member("add", second, first_client, code=2))
        self.assertIn("is the leader", self.member("lead", second, first_client))
        # The leader itself, found through the other member.
        self.assertIn("is no longer a member", self.member("remove", second, first_client))
        self.assertEqual(list(self.members(first_client)), [f"127.0.0.1:{first}"])
        self.assertEqual(redis(first_client, "GET", "color"), "green")
        removed = f"127.0.0.1:{second}"
        self.wait_until(lambda: self.members(second + 1)[removed]["role"] == "removed", "the node knows that it was removed")
        log = (self.folder / "second.log").read_text(encoding="utf-8")
        self.assertEqual(log.count("This node was removed"), 1, log)

    def test_the_words_of_a_replicated_service(self):
        _, first, first_client, second = self.start_first(1)
        self.join("second", second, first)
        member, to = f"127.0.0.1:{second}", ["--to", f"127.0.0.1:{first_client},127.0.0.1:{second + 1}"]
        for command, result in [("add-member", "is a member"), ("transfer-leadership", "is the leader"),
                                ("remove-member", "is no longer a member")]:
            done = piccolo(command, *to, member, "--timeout", "60s")
            self.assertEqual(done.code, 0, done)
            self.assertIn(f"{member} {result}", done.out)
        for timeout in ("60", "+60", " 60", "0x3c", "5m"):
            done = piccolo("member", "lead", f"127.0.0.1:{first}", f"127.0.0.1:{first_client}", "--timeout", timeout)
            self.assertEqual(done.code, 0, done)
        for timeout in ("500ms", "25h", "0", "soon"):
            self.refuse(["add-member", member, *to, "--timeout", timeout], "--timeout", "from 1 to 86400")
        for words in (["--to", "host"], ["--to"], ["--identity"]):
            self.refuse(["status", *words], f"{words[0]}: ")

    def test_a_node_that_is_not_a_member(self):
        _, first, first_client, second = self.start_first(1)
        self.join("second", second, first)
        node = f"127.0.0.1:{second + 1}"
        text = f"127.0.0.1:{second} is not a member; to add it, use `piccolo member add`"
        self.wait_until(lambda: text in piccolo("status", node).out, "the node has met the leader")
        self.assertEqual(piccolo("status", node).code, 1)
        self.member("add", second, first_client)
        self.assertNotIn("warning", self.members(second + 1)[f"127.0.0.1:{second}"])
        # Without a restart in between.
        self.member("remove", second, first_client)
        self.member("add", second, first_client)
        self.assertNotIn("warning", self.members(second + 1)[f"127.0.0.1:{second}"])

    def test_an_addition_that_would_allow_a_second_store_is_refused(self):
        node, first, first_client = self.start_node()
        second = free_ports(6)
        third, fourth = second + 2, second + 4
        self.join("second", second, first, third)
        refusal = self.member("add", second, first_client, code=2)
        self.assertIn(f"127.0.0.1:{first} would list only 1 of 2 members in `hosts`", refusal)
        self.assertIn(f"including 127.0.0.1:{second}, restart 127.0.0.1:{first}", refusal)
        self.assertEqual(len(self.members(first_client)), 1)

        self.restart_with_hosts(node, first, second, third)
        self.join("third", third, first, second)
        for port in (second, third):
            self.assertEqual(self.member("add", port, first_client), f"127.0.0.1:{port} is a member\n")
        # The leader only learns the list of the new node after it has accepted the request.
        self.join("fourth", fourth, first)
        self.assertIn(f"127.0.0.1:{fourth} would list only 2 of 4", self.member("add", fourth, first_client, code=2))
        self.assertEqual(len(self.members(first_client)), 3)

    def test_status_reports_hosts_that_were_shortened_later(self):
        node, first, first_client, second = self.start_first(1)
        self.join("second", second, first)
        self.member("add", second, first_client)
        node.kill()
        node.wait()
        self.join("data", first)
        warning = f"127.0.0.1:{first} lists only 1 of 2 members in `hosts`, and would create a second store"
        self.wait_until(lambda: warning in piccolo("status", f"127.0.0.1:{first_client}").out, "the status names the member")
        self.assertEqual(piccolo("status", f"127.0.0.1:{first_client}").code, 1)

    def test_a_leader_that_stops_hands_over(self):
        """Otherwise, the others notice it only after the leader time-out, and the exit code of `status` shows no gap."""
        demo = Demo(self)
        port, pid = demo.nodes[demo.leader]
        other = next(name for name in demo.nodes if name != demo.leader)
        old = self.members(port)
        old_leader = next(address for address, member in old.items() if member["role"] == "leader")
        os.kill(pid, signal.SIGTERM)
        self.wait_until(lambda: not runs(pid), "the leader has ended")
        leader = self.members(demo.nodes[other][0])
        self.assertNotIn(leader[next(a for a in leader if leader[a].get("role"))]["leader"], (old_leader, "unknown"), leader)
        self.assertEqual(demo.end(), 0)

    def test_a_removal_that_would_stop_the_store(self):
        _, first, client_port, second, third = self.start_first(2)
        for port in (second, third):
            node = self.join(str(port), port, first)
            self.member("add", port, client_port)
        node.kill()
        self.wait_until(lambda: "connection_refused" in redis(client_port, "INFO"), "the leader has noticed it")
        self.assertIn("no majority", self.member("remove", second, client_port, code=2))
        self.member("remove", third, client_port)
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")

    def test_an_interrupted_addition_is_undone(self):
        _, _, client_port, other = self.start_first(1)
        self.assertEqual(redis(client_port, "MEMBER", "ADD", f"127.0.0.1:{other}"), "OK")
        self.member("remove", other, client_port)
        self.assertEqual(len(self.members(client_port)), 1)

    def test_adding_nodes_of_other_stores_does_not_end_the_leader(self):
        node, _, client_port, *others = self.start_first(2)
        for port in others:
            self.join(str(port), port)
            self.wait_until(lambda port=port: redis(port + 1, "DBSIZE") == "0", "the other store has begun")
            redis(client_port, "MEMBER", "ADD", f"127.0.0.1:{port}")
        self.wait_until(lambda: node.poll() or redis(client_port, "INFO").count("belongs to cluster") == 2, "both were refused")
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")

    def test_a_node_that_does_not_run_is_not_added(self):
        _, _, client_port, other = self.start_first(1)
        self.assertIn("was not added: connection_refused", self.member("add", other, client_port, "--timeout", "1", code=1))
        refusal = self.member("add", client_port, client_port, "--timeout", "1", code=1)
        self.assertIn("its peer address", refusal)
        self.assertNotIn("versions", refusal)
        self.assertNotIn("damaged", refusal)
        self.assertEqual(len(self.members(client_port)), 1)


if __name__ == "__main__":
    main()
