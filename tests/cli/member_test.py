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

    def member(self, action, port, client_port, *more, code=0):
        done = piccolo("member", action, f"127.0.0.1:{port}", f"127.0.0.1:{client_port}", *more)
        self.assertEqual(done.code, code, done)
        return done.out + done.err

    def test_a_member_is_added_leads_and_replaces_the_first(self):
        _, first, first_client = self.start_node()
        redis(first_client, "SET", "color", "green")
        second = free_ports(2)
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
        _, first, first_client = self.start_node()
        second = free_ports(2)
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
        _, first, first_client = self.start_node()
        second = free_ports(2)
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

    def test_hosts_that_could_create_a_second_store_are_reported_until_they_are_corrected(self):
        node, first, first_client = self.start_node()
        ports = [first]
        for name in ("second", "third"):
            ports.append(free_ports(2))
            self.join(name, ports[-1], *ports[:-1])
            warning = f"127.0.0.1:{first} lists only 1 of {len(ports)} members in `hosts`, and would create a second store"
            self.assertIn(f"warning: {warning}", self.member("add", ports[-1], first_client))
        done = piccolo("status", f"127.0.0.1:{first_client}")
        self.assertEqual((done.code, done.out.count("`hosts`")), (1, 1), done)
        self.assertIn(warning, done.out)
        self.assertIn("`hosts`", self.members(first_client)[f"127.0.0.1:{first}"]["warning"])
        node.kill()
        node.wait()
        self.join("data", first, *ports[1:])
        self.wait_until(lambda: piccolo("status", f"127.0.0.1:{first_client}").code == 0, "all members are fine")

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
        _, first, client_port = self.start_node()
        second = free_ports(4)
        third = second + 2
        for port in (second, third):
            node = self.join(str(port), port, first)
            self.member("add", port, client_port)
        node.kill()
        self.wait_until(lambda: "connection_refused" in redis(client_port, "INFO"), "the leader has noticed it")
        self.assertIn("no majority", self.member("remove", second, client_port, code=2))
        self.member("remove", third, client_port)
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")

    def test_an_interrupted_addition_is_undone(self):
        _, _, client_port = self.start_node()
        other = free_ports(2)
        self.assertEqual(redis(client_port, "MEMBER", "ADD", f"127.0.0.1:{other}"), "OK")
        self.member("remove", other, client_port)
        self.assertEqual(len(self.members(client_port)), 1)

    def test_adding_nodes_of_other_stores_does_not_end_the_leader(self):
        node, _, client_port = self.start_node()
        first = free_ports(4)
        for port in (first, first + 2):
            self.join(str(port), port)
            self.wait_until(lambda port=port: redis(port + 1, "DBSIZE") == "0", "the other store has begun")
            redis(client_port, "MEMBER", "ADD", f"127.0.0.1:{port}")
        self.wait_until(lambda: node.poll() or redis(client_port, "INFO").count("belongs to cluster") == 2, "both were refused")
        self.assertEqual(redis(client_port, "SET", "color", "green"), "OK")

    def test_a_node_that_does_not_run_is_not_added(self):
        _, _, client_port = self.start_node()
        other = free_ports(2)
        self.assertIn("was not added: connection_refused", self.member("add", other, client_port, "--timeout", "1", code=1))
        refusal = self.member("add", client_port, client_port, "--timeout", "1", code=1)
        self.assertIn("its peer address", refusal)
        self.assertNotIn("versions", refusal)
        self.assertNotIn("damaged", refusal)
        self.assertEqual(len(self.members(client_port)), 1)


if __name__ == "__main__":
    main()
