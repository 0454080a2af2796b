"""Set-up, faults, recovery and stop, as piccolo.toml describes them."""

import re

from support import main
from workspace import FEW, RunTest

TOP = 'duration = "4s"\n'
NODE = '[node.a]\nrun = "sleep 1000"\n'
NO_FAULTS = '[faults]\nkinds = "none"\n'


def faults(*lines):
    return f"[faults]\nlist = {list(lines)}\n"


class PhasesTest(RunTest):
    def replay(self, code, text, *expected):
        self.write("piccolo.toml", TOP + text)
        return self.expect(code, ["replay", "1"], *expected)

    def in_order(self, log, *patterns):
        self.assertRegex(log, re.compile(".*".join(patterns), re.DOTALL))


class SetUp(PhasesTest):
    def test_faults_and_clients_wait_for_it(self):
        log = self.replay(0, """setup = "echo set up; sleep 3"
            [node.a]
            init = "sleep 20; echo formatted"
            run = "echo started; sleep 30; touch up; sleep 1000"
            ready = "test -e up && echo up"
            [client.c]
            run = "echo works; sleep 1000"
            """ + faults("1s pause a for 1s"))
        self.in_order(log, "formatted", "a +started", "a-ready up", "setup set up", "setup finished after 5[345]",
                      r" 0\.000\d+  c +works", r" 1\.000000  \* +fault: pause a")

    def test_its_network_and_disks_are_fast(self):
        log = self.replay(0, """[link]
            latency = "5s"
            [disk]
            sync = "1m"
            [node.a]
            count = 2
            init = "echo > f; sync f"
            run = "sleep 1000"
            ready = "test -e done || { bash -c ': </dev/tcp/a1/1' 2>&1 | grep refused && touch done; }"
            """ + NO_FAULTS)
        self.assertRegex(log, r"setup finished after [\d.]+[mu]s")

    def test_init_runs_once_and_its_files_are_durable(self):
        text = """[node.a]
            init = "echo kept >> f; cp /bin/cat ./made"
            run = "./made f"
            ready = "true"
            """
        log = self.replay(0, text + faults("500ms power off a, back in 1s"))
        self.in_order(log, "ended: power off", "a +kept\n[^\n]*(ended|started)|a +kept")
        self.assertNotRegex(log, "power loss: .*`(f|made)`")
        self.assertEqual(log.count("a-ready process started"), 2)

    def test_a_failure_is_the_mistake_of_the_user(self):
        for text, *expected in (
                (NODE + 'init = "echo no space; exit 3"', "piccolo.toml:3:8: `echo no space; exit 3` failed on a",
                 "exit code 3, after `no space`"),
                ('setup = "false"\n' + NODE, "piccolo.toml:1:9: `false` failed", "exit code 1", "give the nodes a `ready`"),
                (NODE + 'ready = "echo not yet; false"', "piccolo.toml:3:9", "within 120s", "1, after `not yet`",
                 "setup_timeout"),
                ('setup_timeout = "3s"\n' + NODE + 'ready = "sleep 5"', "piccolo.toml:4:9", "within 3s", "has not exited"),
                (NODE + 'ready = "true; nosuch"', "piccolo.toml:3:9", "127", "nosuch: not found"),
                ('[node.a]\nrun = "echo bad port; exit 4"\nready = "false"', "piccolo.toml:2:7", "4, after `bad port`"),
                ('[node.a]\nrun = "kill -SEGV $$"\nready = "false"', "SIGSEGV"),
                ('[node.a]\nrun = "nosuch > log"', "piccolo.toml:2:7", "nosuch: not found"),
                ('final = "true && nosuch"\n' + NODE, "piccolo.toml:1:9", "nosuch: not found"),
                ('final = "true && /etc/passwd"\n' + NODE, "piccolo.toml:1:9", "126", "Permission denied"),
                (NODE + 'ready = "true && /etc/passwd"', "piccolo.toml:3:9: `true && /etc/passwd` failed", "126"),
                (NODE + '[client.c]\nrun = "true && nosuch"', "piccolo.toml:4:7", "nosuch: not found")):
            with self.subTest(text):
                self.write("piccolo.toml", text)
                output = self.expect(2, [*FEW, "--faults", "none"], *expected)
                self.assertNotIn("FAILED", output)
        self.expect(2, ["replay", "1"], "nosuch: not found")
        self.replay(2, NODE + 'upgrade = "true && nosuch"\n' + faults("1s upgrade a, restart in 1s"), "piccolo.toml:4:11")


class Recovery(PhasesTest):
    def test_clients_end_and_nodes_are_ready_before_final(self):
        log = self.replay(0, """final = "echo try; test -e tried || { touch tried; false; }"
            [node.a]
            run = "sleep 1000"
            ready = "sleep 1; echo up"
            [client.c]
            run = "trap 'sleep 2; echo bye; exit 1' TERM; sleep 1000"
            [client.deaf]
            run = "trap '' TERM; sleep 1000"
            stop_timeout = "3s"
            """ + NO_FAULTS)
        self.in_order(log, r" 5\.0\d+  a-ready up", r" 6\.0\d+  c +bye", r" 7\.000000 [^\n]*deaf did not stop within 3s",
                      "final try", "final try", "seed 1 passed")
        self.assertNotIn("warning: c ended", log)

    def test_what_never_succeeds_fails(self):
        self.replay(3, 'final = "echo wrong; false"\n' + NODE + NO_FAULTS, "failed `final succeeds`", "1, after `wrong`")
        self.write("piccolo.toml", TOP + """[node.a]
            run = "test -e old || touch old up; sleep 1; rm -f up; sleep 1000"
            ready = "test -e up || test $(wc -l < starts) = 1"
            [node.b]
            on = "a"
            run = "echo >> starts; sleep 1000"
            """ + faults("2s kill b, restart in 1s"))
        self.expect(3, FEW, "failed `a becomes ready`")

    def test_the_lines_of_the_node_come_first(self):
        log = self.replay(3, """[node.a]
            run = "echo serving; test -e up && rm up || touch up; sleep 1000"
            ready = "echo asking; test -e up"
            """ + faults("2s kill a, restart in 1s"))
        self.in_order(log, "last lines of a:", "last lines of a-ready")

    def test_a_ready_that_hangs_is_tried_again(self):
        self.replay(0, NODE + "ready = 'echo >> tries; test $(wc -l < tries) != 2 || sleep 1000'\n" + NO_FAULTS, "seed 1 passed")

    def test_a_client_that_ignores_sigterm_leaves_time_for_final(self):
        deaf = "[client.c]\nrun = \"trap '' TERM; sleep 1000\"\n"
        self.replay(0, 'final = "true"\nrecovery_timeout = "6s"\n' + NODE + deaf + NO_FAULTS, "c did not stop within 3s")

    def test_each_node_has_its_time_to_stop(self):
        deaf = "run = \"trap '' TERM; sleep 1000\"\n"
        log = self.replay(0, f'[node.a]\n{deaf}stop_timeout = "500ms"\n[node.b]\n{deaf}[node.c]\n{deaf}stop_timeout = "30s"\n'
                          + NO_FAULTS)
        self.in_order(log, r" 4\.500000 [^\n]*a did not stop", r" 14\.000000 [^\n]*b did not", r" 34\.000000 [^\n]*c did not")


class Clients(PhasesTest):
    def test_one_that_only_fails_is_no_pass(self):
        for code, command in ((6, "false"), (6, "sleep 1.5; false"), (0, "true"), (0, "sleep 1000"),
                              (0, "test -e f || { touch f; false; }"), (0, "echo @reached work; false")):
            with self.subTest(command):
                self.write("piccolo.toml", TOP + NODE + f'[client.c]\nrun = "{command}"\n' + NO_FAULTS)
                self.assertEqual("the client c only failed" in self.expect(code, FEW), code == 6)


class Nodes(PhasesTest):
    def test_may_abort_only_allows_aborts(self):
        def node(signal, more):
            return f'[node.a]\nrun = "test -e old || {{ touch old; kill -{signal} $$; }}; sleep 1000"\n{more}\n' + NO_FAULTS
        self.replay(1, node("ABRT", ""), "failed `crash`")
        self.replay(1, node("ABRT", "may_abort = true"), "failed `a keeps running`", "its last exit code was 134")
        self.replay(1, node("SEGV", "may_abort = true"), "failed `crash`")

    def test_never_prints(self):
        def node(pattern):
            return f"[node.a]\nrun = 'sleep 1; echo page 17 is bad; sleep 1000'\nnever_prints = '{pattern}'\n" + NO_FAULTS
        self.replay(1, node(r"panic|page \d+"), "failed `never_prints` at 1.0", "a printed `page 17 is bad`")
        self.replay(0, node("^is bad"))

    def test_patterns_see_buffered_lines_and_ignore_colours(self):
        self.write("python", "#!/usr/bin/python3 -S\nimport time\nprint('it is bad')\ntime.sleep(1000)\n")
        self.write("stdio", "#!/bin/sh\n(echo it is good; exec sleep 1000) | sed s/good/bad/\n")
        self.write("colours", "#!/bin/sh\nprintf 'it is \\033[31mbad\\033[0m\\n'; exec sleep 1000\n")
        for program in ("python", "stdio", "colours"):
            with self.subTest(program):
                node = f'[node.a]\nrun = "./{program}"\n'
                self.replay(1, node + 'never_prints = "is bad$"\n' + NO_FAULTS, "failed `never_prints` at 0.")
                self.replay(0, node + 'leader = "is bad$"\n' + NO_FAULTS, "a is the leader")


if __name__ == "__main__":
    main()
