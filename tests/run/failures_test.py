"""What the report of a failure says."""

import json
import os
import re
import signal
import subprocess

import support
from support import main, piccolo
from workspace import BUSY_LIMIT, CALM, FEW, IDLE, RunTest

SUBJECT = os.environ["SUBJECT"]
# Two bugs: a restart in the first second, and the third start.
TWO_BUGS = """#!/bin/sh
echo x >> starts; n=$(wc -l < starts)
if [ $n = 2 ] && [ $(date +%S) = 00 ]; then kill -SEGV $$; fi
if [ $n = 3 ]; then kill -ABRT $$; fi
exec sleep 1000
"""


class Crashes(RunTest):
    def signatures(self, *words):
        result = self.result(1, [*words, "--faults", "crash", "--seeds", "1..30", "--keep-going", "--shard", "none"])
        return sorted(each["signature"] for each in result["failures"])

    def test_a_crash_is_named_with_program_signal_and_place(self):
        self.expect(1, ["--node", f"a={SUBJECT} crash", *CALM, *FEW], "seed 1 failed `crash` at ",
                    "a: `posix_subject` crashed with SIGSEGV at address 0x0 in crash at subject.cpp:")
        self.expect(1, ["--node", f"a={SUBJECT} abort", *CALM, *FEW],
                    "a: `posix_subject` aborted (SIGABRT) in main at subject.cpp:")

    def test_one_bug_is_one_group_on_all_hosts(self):
        self.write("node", "#!/bin/sh\n[ -e started ] && kill -ABRT $$\n: > started; exec sleep 1000\n")
        found = self.signatures("--node", "left=./node", "--node", "right=./node")
        self.assertEqual(len(found), 1, found)
        self.assertRegex(found[0], r"^crash: `sh node` aborted \(SIGABRT\) in ")

    def test_other_programs_signals_and_places_are_other_groups(self):
        for name in ("one", "two"):
            self.write(name, '#!/bin/sh\n[ -e started ] && eval "$1"\n: > started; exec sleep 1000\n')
        for one, other in (("./one 'kill -ABRT $$'", "./two 'kill -ABRT $$'"),
                           ("./one 'kill -ABRT $$'", "./one 'kill -SEGV $$'"),
                           (f"./one 'exec {SUBJECT} crash'", f"""./one 'exec {SUBJECT} "stack overflow"'""")):
            with self.subTest(other):
                self.assertEqual(len(self.signatures("--node", "a=" + one, "--node", "b=" + other)), 2)

    def test_shrink_keeps_the_same_crash(self):
        self.write("node", TWO_BUGS)
        words = ["--node", "a=./node", "--fault", "2s kill a, restart in 1s", "--fault", "5s kill a, restart in 1s"]
        self.expect(1, [*words, "replay", "1"], "aborted (SIGABRT)")
        self.expect(0, [*words, "shrink", "1", "-o", "repro.toml"], "no simpler run fails")
        self.expect(1, ["replay", "repro.toml"], "aborted (SIGABRT)", "still fails `crash` at ")


class Exits(RunTest):
    RESTARTS = ["--faults", "crash", "--faults-max", "1", "--duration", "3s", "--seeds", "1..12", "--keep-going",
                "--shard", "none"]

    def groups(self, nodes, known=()):
        self.write("node", """echo 'error: no cache, so it starts cold'
mkdir state 2>/dev/null || { echo "fatal: $1 is damaged"; echo "goodbye from $(hostname)"; exit 1; }
exec sleep 1000""")
        self.write("piccolo.toml", f'known = {json.dumps(known)}\nrecovery_timeout = "5s"\n{nodes}')
        return [each["signature"] for each in json.loads(piccolo(*self.RESTARTS, "--json").out)["failures"]]

    def test_one_cause_is_one_group_on_all_replicas(self):
        group = ("keeps running: its last exit code was #, after `fatal: index is damaged`: "
                 "not met within # after the faults ended")
        self.assertEqual(self.groups('[node.n]\ncount = 3\nrun = "sh node index"'), ["n# " + group])
        self.assertEqual(self.groups('[node.left]\nrun = "sh node index left"\n[node.right]\nrun = "sh node index right"'),
                         ["left " + group])
        self.assertEqual(len(self.groups('[node.n1]\nrun = "sh node index"\n[node.n2]\nrun = "sh node journal"')), 2)

    def test_replicas_can_name_their_peers(self):
        def count_groups(arguments):
            return len(self.groups("".join(f'[node.{own}]\nrun = "sh node index {arguments.format(own=own, peer=peer)}"\n'
                                           for own, peer in (("east", "west"), ("west", "east")))))

        for arguments in ("--peer {peer}:7000", "--name={own} --all http://{own}/,tcp://{peer}:80"):
            self.assertEqual(count_groups(arguments), 1)
        self.assertEqual(count_groups("./{own}"), 2)

    def test_known_matches_the_error_and_the_last_line(self):
        for pattern in ("code was 1, after `fatal: index is damaged`: not", "code was 1, after `goodbye from n`: not"):
            self.assertEqual(self.groups('[node.n]\nrun = "sh node index"', [pattern]), [])
        self.assertEqual(len(self.groups('[node.n]\nrun = "sh node index"', ["after `error: no cache"])), 1)

    def test_the_first_line_has_the_error(self):
        for lines, error in (
                ("TypeError: x is null|    at handleError (app.js:3:9)||Node.js v18.19.0", "TypeError: x is null"),
                ("panic: no leader||goroutine 1 [running]:|main.onError(0x1)|exit status 2", "panic: no leader"),
                ("Caused by: java.io.IOException: bad epoch|  ... 4 more|ERROR Exiting JVM with code 1",
                 "Caused by: java.io.IOException: bad epoch"),
                ("error: no disk|error: no journal, exiting", "error: no journal, exiting"),
                ("cannot open the journal|shutting down", "cannot open the journal"),
                ("warning: error log is off|the index has 3 rows", "the index has 3 rows"),
                ("the index has 3 rows", "the index has 3 rows")):
            self.write("lines", lines.replace("|", "\n") + "\n")
            self.write("node", "echo 'error: no cache'; mkdir state 2>/dev/null || { cat lines; exit 1; }; exec sleep 1000")
            self.expect(3, ["--node", "a=sh node", "--fault", "1s kill a, restart in 1ms", "--duration", "2s", "replay", "1"],
                        f"its last exit code was 1, after `{error}`")


class Output(RunTest):
    def test_a_failure_has_the_last_lines_of_the_client_and_its_server(self):
        output = self.expect(3, ["--node", "db=sh -c 'seq 100; echo listening on 127.0.0.1; exec sleep 1000'",
                                 "--client", "sh -c 'echo connection refused >&2; exit 7'", *CALM, *FEW],
                             "failed `c1 succeeds` at 63.000000 s: its last exit code was 7, after `connection refused`",
                             "| last lines of c1 (exit code 7 at ", "| last lines of db:\n")
        self.assertRegex(output, r"connection refused \(6\d times\)\n")
        self.assertRegex(output, r"last lines of db:\n.*  100\n.*  listening on 127.0.0.1\n")

    def test_so_has_a_hang(self):
        # The loop counts. One that changes nothing is recognised sooner or later, and then virtual time goes on.
        self.write("node", "#!/bin/sh\nsleep 0.5; echo spinning; exec awk 'BEGIN { while (1) i++ }'\n")
        self.expect(3, ["--node", "a=./node", *CALM, "--seeds", "1..1", "--seed-patience", BUSY_LIMIT],
                    "failed `hang` at 0.5", "in process a on host a", "spinning\n")

    def test_sigterm_ends_a_busy_seed_without_a_worker(self):
        words = ["--node", "a=awk 'BEGIN { while (1) i++ }'", *CALM, *FEW, "--no-fork"]
        with subprocess.Popen([support.PICCOLO, *words], stderr=subprocess.PIPE, text=True) as run:
            try:
                self.assertTrue(any("has computed for" in line for line in run.stderr))
                run.terminate()
                self.assertEqual(run.wait(support.PATIENCE), -signal.SIGTERM)
            finally:
                run.kill()

    def test_the_lines_stay_text_of_bounded_size(self):
        self.write("client", "#!/bin/sh\nprintf '\\033[2J\\377%0100000d\\n@fail a\\033b: %0100000d\\n' 0 0\n")
        output = self.expect(1, [*IDLE, "--client", "./client", *CALM, "--seeds", "1..1"], "failed `a\\x1bb`")
        self.assertNotIn("\033", output)
        self.assertLess(len(output), 4000)


class TimeAndEvents(RunTest):
    FAILING = [*IDLE, "--client", "sh -c 'sleep 1; : > file; echo @fail x: y'", "replay", "1", *CALM]

    def test_virtual_time_ends_with_the_programs(self):
        result = self.result(0, ["--node", "web=python3 -m http.server 80", "--client", "curl -s web", *CALM,
                                 "replay", "1", "--recovery-timeout", "30s"])
        log = self.expect(0, ["--node", "web=python3 -m http.server 80", "--client", "curl -s web", *CALM,
                              "replay", "1", "--recovery-timeout", "30s"], "accepted")
        last_end = re.findall(r"^ *([0-9.]+) .* process ended$", log, re.MULTILINE)[-1]
        self.assertEqual(result["virtual_ns"] // 1000, int(last_end.replace(".", "")))

    def test_summary_trace_and_break_count_the_same_events(self):
        result = self.result(1, [*self.FAILING, "--jsonl", "trace"])
        with open("trace") as trace:
            numbers = [each["number"] for each in map(json.loads, trace) if each["type"] == "event"]
        self.assertEqual(result["events"], len(numbers))
        self.assertIn(result["violation"]["event"], numbers)
        self.expect(1, [*self.FAILING, "--verbose"], f"  after event {result['violation']['event']};")
        self.expect(-signal.SIGTRAP, [*self.FAILING, "--break", str(result["events"] - 1)], "process started")
        self.expect(2, [*self.FAILING, "--break", str(result["events"])], "the run has no event")

    def test_break_failure_stops_at_the_failure(self):
        done = piccolo(*self.FAILING, "--break", "failure")
        self.assertEqual(done.code, -signal.SIGTRAP)
        self.assertRegex(done.out, r"@fail x: y\n.*`x` failed: c1: y\n\Z")
        self.expect(2, [*IDLE, "replay", "1", *CALM, "--break", "failure"], "the run has no failure")


class Interruption(RunTest):
    def test_a_signal_to_the_whole_group_is_no_crash(self):
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            with self.subTest(number):
                words = [*IDLE, "--client", "true", "--faults", "none", "--seeds", "1..10000000", "--jobs", "2"]
                with subprocess.Popen([support.PICCOLO, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                      text=True, start_new_session=True) as campaign:
                    self.assertIn("seeds", campaign.stderr.readline())  # the first line of progress
                    os.killpg(campaign.pid, number)
                    output = campaign.communicate()[0]
                self.assertEqual(campaign.returncode, 130, output)
                self.assertIn("interrupted after", output)
                self.assertNotIn("crash", output)


class Files(RunTest):
    def test_a_kill_cuts_a_write_only_between_pages(self):
        write = "printf abc > f; sleep 1; head -c 10000 /dev/zero | dd of=f bs=10000 iflag=fullblock oflag=append conv=notrunc"
        node = f"a=sh -c 'test -e f && echo size $(wc -c < f) || {{ {write}; }}; sleep 99'"
        sizes = set()
        for seed in range(1, 17):
            log = self.succeed("--node", node, "replay", str(seed), "--duration", "3s", "--fault",
                               "0.5s kill a, restart in 1s at its next append")
            sizes.add(int(re.search(r"size (\d+)", log)[1]))
        self.assertLessEqual(sizes, {3, 4096, 8192, 10003})
        self.assertGreater(len(sizes), 1)

    def test_a_torn_page_is_in_the_log(self):
        node = "a=sh -c 'test -e f || { seq 1000 > f; sync f; sleep 1; seq 2 1001 | dd of=f conv=notrunc; }; sleep 99'"
        faults = ["--fault", "0.5s tear writes on a for 2s", "--fault", "2s power off a, back in 100ms"]
        logs = "".join(self.succeed("--node", node, "replay", str(seed), "--duration", "3s", *faults) for seed in range(1, 9))
        self.assertRegex(logs, r"power loss: page 0 of `f` is torn at byte \d+")


if __name__ == "__main__":
    main()
