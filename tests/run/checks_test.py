"""The `@` lines of docs/guide/checks.md: each check fails when it must, and only then."""

import json
import os
import subprocess
from pathlib import Path

from support import main, piccolo
from workspace import RunTest, needs_plain_build

ONE = ["--seeds", "1..1", "--shard", "none", "--check", "none"]
TWO = ["--seeds", "1..2", "--shard", "none"]


class ChecksTest(RunTest):
    def system(self, *clients, setup=None, final=None, node="exec sleep 1000", again=False):
        """Writes piccolo.toml. The clients are called a, b, c; they run their script once, unless `again` is set."""
        text = 'duration = "3s"\n'
        for key, script in (("setup", setup), ("final", final)):
            if script is not None:
                self.write(key, f"#!/bin/sh\n{script}\n")
                text += f'{key} = "./{key}"\n'
        self.write("node", f"#!/bin/sh\n{node}\n")
        text += '[faults]\nkinds = "none"\n[node.db]\nrun = "./node"\n'
        for name, script in zip("abc", clients):
            self.write(name, f"#!/bin/sh\n{script}\n" + ("" if again else "exec sleep 1000\n"))
            text += f'[client.{name}]\nrun = "./{name}"\n'
        self.write("piccolo.toml", text)

    def passes(self):
        self.assertNotIn("FAILED", self.expect(0, ONE, "1 seed passed"))


def lines(*texts):
    return "\n".join(text if text.startswith("sleep") else f"echo '{text}'" for text in texts)


class Syntax(ChecksTest):
    def test_half_a_check_before_a_whole_one_is_pointed_out(self):
        self.system(lines("@once t @once t 1", "sleep 1", "@once t @once t 2"))
        self.expect(1, ONE, "warning: a printed two checks on one line")


class Acked(ChecksTest):
    def test_a_missing_value_is_shown_with_its_writer(self):
        self.system(lines("@acked s 1", "sleep 1", "@acked s 2"), lines("sleep 2", '@acked s "x y"', "@acked s 4"),
                    setup=lines("@acked s 0"), final=lines("@has s 1 x y", "@has s 4 5"))
        self.expect(1, ONE, "failed `s` at 3.000000 s: `0` is missing, which setup acknowledged during setup\n",
                    "| `x y` is missing, which b acknowledged at 2.0",
                    "| final lacks 3 of 5 acknowledged values\n")
        self.write("final", "#!/bin/sh\n" + r"""printf '\033[32m@has\033[0m s 0 1\r 2\t"x y"\r\n@has s 4'""")
        self.passes()

    def test_only_the_attempt_that_succeeds_counts(self):
        self.system(lines("@acked s 1", "@acked s 2"),
                    final="[ -e tried ] || { : > tried; echo @has s 1; exit 1; }; echo @has s 2")
        self.expect(1, ONE, "`1` is missing", "final lacks 1 of 2")
        self.system(lines("@acked s 1"), final="[ -e tried ] || { : > tried; echo @has s; exit 1; }; echo @has s 1")
        self.passes()

    def test_the_loss_of_all_values_is_a_failure(self):
        self.system("seq -f '@acked s %g' 30", final="true")
        self.expect(1, [*ONE, "--faults-max", "preempt=0"],
                    "`1` is missing, which a acknowledged at 0.000000 s\n  | `30` is missing",
                    "lacks 30 of 30 acknowledged values; it printed no `@has s`")
        self.expect(1, [*ONE, "--verbose"], "`10` is missing", "| …\n  | `30` is missing")

    def test_values_that_are_listed_wrongly_get_a_hint(self):
        for final, hint in (('echo "@has s $(seq 2)"', "| it printed `2` on a line without `@has s`, which does not count\n"),
                            ("echo @has s 1,2", "| it listed only other values, such as `1,2`\n")):
            self.system(lines("@acked s 1", "@acked s 2"), final=final)
            self.expect(1, ONE, hint)
        self.system(lines("@acked s 1", "@acked s 2"), final=lines("1", "@has s 1 3"))
        self.assertNotIn("| it ", self.expect(1, ONE, "`2` is missing"))

    def test_a_line_that_is_cut_off_does_not_count(self):
        for words in ([], ["--fault", "1s kill a, restart in 1500ms"]):
            self.system("echo @acked s 1; printf '@acked s 12'", final=lines("@has s 1"))
            self.expect(0, ["replay", "1", *words], "seed 1 passed")
        self.system("echo @acked s 1; (printf '@acked s 12'); echo @acked s 2", final=lines("@has s 1 2"))
        self.expect(0, ONE, "warning: a began an `@` line and did not end it")

    def test_processes_can_share_a_line_but_do_not_mix_theirs(self):
        self.system("(printf '@acked s '; sleep 1; printf '1\\n') & sleep 0.5; echo @acked s 2",
                    final="printf '@has s '; seq -s ' ' 2")
        self.expect(0, [*ONE, "--verbose"], "2 acknowledged values")

    def test_threads_do_not_mix_their_lines(self):
        self.write("threads.py", "import threading, time\n"
                   "threading.Timer(0.5, print, ['retrying']).start()\n"
                   "print('@acked s 1', end='')\ntime.sleep(1)\nprint()\n")
        self.system("python3 -S threads.py", final=lines("@has s 1"))
        self.passes()

    def test_failures_of_one_name_are_one_group(self):
        self.system("case $PICCOLO_SEED in 1) echo @fail s: one;; 2) echo @acked s x;; 3) echo @acked s y;; "
                    "4) echo @fail t;; esac", final="true")
        failures = self.result(1, ["--seeds", "1..4", "--shard", "none", "--keep-going"])["failures"]
        self.assertEqual([(each["signature"], each["seeds"]) for each in failures], [("s", 3), ("t", 1)])

    def test_a_rare_message_is_shown_in_a_frequent_group(self):
        self.system("[ $PICCOLO_SEED = 8 ] && echo @fail s: went back || echo @fail s: lost $PICCOLO_SEED")
        output = self.expect(1, ["--seeds", "1..9", "--shard", "none"], "also fails in 8 more",
                             "\n  seed 8 fails with another message: a: went back\n")
        self.assertEqual(output.count("another message"), 1)


class Rises(ChecksTest):
    def test_numbers_of_all_clients_and_starts_are_compared(self):
        self.system(lines("@rises n 9", "@rises m 1", "@rises m 2"),
                    lines("sleep 1", "@rises n 10", "@rises n 18446744073709551616"))
        self.passes()
        self.system(lines("@rises n 10"), lines("sleep 1", "@rises n 9"))
        self.expect(1, ONE, "failed `n` at 1.0", "b printed 9, which is not greater than the 10 that a printed at 0.000000 s")
        self.system(lines("@rises n 1"), again=True)
        self.expect(1, ONE, "a printed 1, which is not greater than the 1 that a printed")


class Enter(ChecksTest):
    LATER = lines("sleep 2", "@enter lock")

    def test_two_holders_fail(self):
        self.system(lines("sleep 0.5", "@enter lock", "@leave other"), self.LATER)
        self.expect(1, ONE, "failed `lock` at 2.0", "b entered, but a had entered at 0.5")
        self.system(lines("@enter lock"), lines("sleep 1", "@leave lock", "@enter lock"))
        self.expect(1, ONE, "failed `lock`")

    def test_a_hold_ends_with_leave_exit_or_kill_but_not_with_a_pause(self):
        self.system(lines("@enter lock", "sleep 1", "@leave lock"), self.LATER)
        self.passes()
        self.system("[ -e once ] || { : > once; echo @enter lock; exit 1; }", self.LATER)
        self.passes()
        self.system("[ -e once ] || { : > once; echo @enter lock; }", self.LATER)
        self.expect(0, ["replay", "1", "--fault", "1s kill a, restart in 1500ms"], "seed 1 passed")
        self.expect(1, [*ONE, "--fault", "1s pause a for 1500ms"], "failed `lock`")

    def test_sigterm_ends_a_hold(self):
        self.system("trap 'sleep 2; exit' TERM; echo @enter lock; sleep 1000",
                    "trap 'sleep 1; echo @enter lock; exit' TERM; sleep 1000")
        self.passes()

    def test_what_cannot_fail_gets_a_warning(self):
        self.system(lines("@enter lock", "@enter lock", "@leave lokc"))
        self.expect(0, ONE, "a printed `@enter lock` twice without `@leave`", "a printed `@leave lokc` before any `@enter lokc`",
                    "warning: there is only one client")


class Calls(ChecksTest):
    def verdict(self, code, *texts):
        self.system(lines(*texts))
        return self.expect(code, ONE)

    def test_a_stale_read_is_shown(self):
        self.system(lines("@call 1 write k old", "@return 1", "@call 1 write k new", "@return 1 OK"),
                    lines("sleep 1", "@call 1 read other", "@return 1", "@call 1 read k", "@return 1 old"))
        output = self.expect(1, ONE, "failed `linearizable`",
                             "no order of the calls explains `read k -> old`, which returned to b at 1.0")
        self.assertRegex(output, r"\| +2 +a +0.000000 +0.000000 +write k new\n +\| > +- +b .* read k -> old\n")

    def test_a_call_without_an_end_may_take_effect_once_at_any_later_time(self):
        first = ["@call 1 write k x", "@call 2 read k", "@return 2 (nil)"]
        self.verdict(0, *first)
        self.verdict(0, *first, "@call 1 read k", "@return 1 x")
        self.verdict(1, *first, "@call 1 read k", "@return 1 x", "@call 1 read k", "@return 1")
        self.verdict(1, "@call 1 read k", "@return 1 x", "@call 2 write k x")

    def test_a_failed_call_has_no_effect(self):
        output = self.verdict(1, "@call 1 write k x", "@failed 1", "@call 2 read k", "@return 2 x")
        self.assertIn("no call has written `x`", output)

    def test_cas(self):
        self.verdict(0, '@call 1 cas k nil "a b"', "@return 1", "@call 2 cas k c d", "@return 2 false",
                     "@call 3 read k", '@return 3 "a b"')
        self.verdict(1, "@call 1 cas k nil x", "@return 1", "@call 2 cas k nil y", "@return 2 true")
        self.verdict(1, "@call 1 cas k nil x", "@return 1 false")
        self.verdict(0, "@call 0 write k unread", "@call 1 cas k nil x", "@return 1 false")

    def test_ids_belong_to_one_start_of_one_client(self):
        self.system(lines("@call 1 write k x", "sleep 2", "@return 1"), lines("sleep 1", "@call 1 read k", "@return 1 x"))
        self.passes()
        self.system("[ -e once ] && echo @return 1; : > once; echo @call 1 read k", again=True)
        self.expect(2, ONE, "a printed `@return 1`: this process has no open call with this ID")

    def test_many_lost_writes_do_not_hide_a_stale_read(self):
        self.system("for i in $(seq 300); do echo @call 1 write k lost$i; echo @call 1 write k $i; echo @return 1; done\n"
                    + lines("@call 1 read k", "@return 1 299"))
        self.expect(1, ONE, "explains `read k -> 299`")

    def test_undecided_is_no_pass(self):
        self.system("for i in $(seq 40); do echo @call w$i write k $i; echo @call r$i read k; done\n"
                    "for i in $(seq 40); do echo @return w$i; echo @return r$i $i; done\n" + lines("@call 1 read k", "@return 1"))
        self.expect(6, ONE, "FAILED: it is undecided whether the history of `@call` is linearizable")


class Export(ChecksTest):
    def setUp(self):
        super().setUp()
        self.system(lines("@call 1 write k 07", "@call 2 cas k nil 5", "@return 2", "sleep 2", "@call 2 write j x", "@failed 2"),
                    lines("sleep 1", "@call 1 read k", "@return 1 5"))

    def history(self, *words):
        done = piccolo("replay", "1", *words, "-")
        self.assertEqual(done.code, 0, done.err)
        return [(each["process"], each["type"], each["f"], each["value"]) for each in json.loads(done.out)]

    def test_for_knossos(self):
        self.assertEqual(self.history("--key", "k", "--knossos"), [
            (0, "invoke", "write", "07"), (1, "invoke", "cas", [None, 5]), (1, "ok", "cas", [None, 5]),
            (2, "invoke", "read", None), (2, "ok", "read", 5), (0, "info", "write", "07")])
        self.expect(0, ["replay", "1", "--knossos", "h.edn"], "choose one with --key")
        self.assertIn(':process 1, :type :fail, :f :write, :value ["j" "x"], :client "a"}\n', Path("h.edn").read_text())

    def test_for_elle(self):
        self.assertEqual(self.history("--elle")[1:5], [
            (1, "invoke", "txn", [["r", "k", None], ["w", "k", 5]]), (1, "ok", "txn", [["r", "k", None], ["w", "k", 5]]),
            (2, "invoke", "txn", [["r", "k", None]]), (2, "ok", "txn", [["r", "k", 5]])])

    def test_an_empty_history_is_not_written(self):
        self.expect(2, ["replay", "1", "--elle", "h", "--key", "x"], "--key: no call has the key `x`")
        self.expect(2, ["replay", "1", "--key", "k"], "add --knossos or --elle")
        self.system("true")
        self.expect(2, ["replay", "1", "--elle", "h"], "--elle: the run has no history")
        self.assertFalse(Path("h").exists())


class NotTested(ChecksTest):
    def test_a_check_that_never_ran_does_not_pass(self):
        late = "trap 'echo @acked s 1; exit' TERM; sleep 1000"
        for client, more, text in (
                ("echo @acked s 1", {}, "`@acked s` was never checked; a `final` must run, and print `@has s VALUE...`"),
                ("echo @acked s 1", {"final": "echo @has s 1; echo @has t 1"}, "`@has t` had nothing to check"),
                ("true", {"setup": "echo @acked s 1", "final": "echo @has s 1"}, "nothing was acknowledged during the faults"),
                ("echo @enter lock; " + late, {"final": "echo @has s 1"}, "`@acked s` was never printed during the faults"),
                ("echo @rises n 1", {}, "`@rises n` had nothing to compare"),
                ("echo @call 1 read k", {}, "nothing was acknowledged during the faults"),
                ("echo @call 1 write k 1; echo @return 1", {}, "no read and no cas had a `@return`")):
            with self.subTest(text):
                self.system(client, **more)
                self.expect(6, ONE, "FAILED: ", text)

    def test_one_seed_is_enough_also_with_shards(self):
        self.system("[ $PICCOLO_SEED = 2 ] && echo @acked s 1", final="echo @has s 1")
        self.expect(0, TWO, "all 2 seeds passed")
        self.expect(0, ["replay", "1"], "warning: `@has s` had nothing to check")
        for seeds, code in (("1..2", 0), ("3..4", 6)):
            for shard in "12":
                self.expect(0, ["--seeds", seeds, "--shard", f"{shard}/2", "--jsonl", shard], "passed")
            result = self.result(code, ["merge", "1", "2"])
            self.assertEqual(any("`@has s`" in each for each in result["not_tested"]), code == 6)
        self.expect(6, [*ONE, "--junit", "junit"])
        self.assertIn('<failure type="not tested" message="`@has s` had nothing', Path("junit").read_text())

    def test_probes_are_counted(self):
        self.system("[ $PICCOLO_SEED = 2 ] && echo @reached new leader", node="echo @reached x; echo @nonsense; exec sleep 1000")
        self.assertEqual(self.result(0, TWO)["sometimes"], {"new leader": 1})


class Counts(ChecksTest):
    def test_only_what_was_compared_counts(self):
        self.system(lines("@acked s 1", "@rises n 1", "@rises n 2", "@enter alone", "@enter lock", "@leave lock",
                          "@call 1 read k", "@return 1", "@call 2 read k"),
                    lines("sleep 1", "@enter lock") + "\n" + asserts(assertion("always", "m")),
                    setup=lines("@acked s 0"), final=lines("@has s 0 1 1 7 8", "@rises n 3"))
        result = self.result(0, ONE)
        counts = {each["name"]: (each["evaluations"], each["during_faults"]) for each in result["checks"]}
        expected = {"@acked s": (2, 1), "@rises n": (2, 1), "@enter alone": (0, 0), "@enter lock": (1, 1), "@call": (1, 1),
                    "m": (1, 1)}
        self.assertEqual({name: counts.get(name) for name in expected}, expected)
        self.assertEqual([result["counters"][f"{each} in `@has`"] for each in ("duplicates", "unacknowledged values")], [1, 2])


class Routes(ChecksTest):
    def test_a_source_listing_is_ordinary_output(self):
        self.system(lines("@pytest.mark.slow", "  @cache", "@param x", "  @fail = true", '  print(f"@acked s {n}")'))
        self.assertNotIn("a printed", self.expect(0, ONE))

    def test_an_ignored_check_gets_a_warning(self):
        self.system(lines("@stored key", "# @acked s 1"), node="echo @fail x; exec sleep 1000")
        self.write("piccolo.toml", Path("piccolo.toml").read_text().replace(
            "[node.db]", "[node.db]\ninit = 'echo @acked s 1'\nready = 'echo @rises n 1'"))
        self.expect(0, ONE, "db printed `@fail`, which is ignored", "db-init printed `@acked`", "db-ready printed `@rises`",
                    "a printed `@stored`, which is not a check", "append checks to the file $PICCOLO_CHECKS")

    def test_the_file_takes_checks_and_nothing_else(self):
        self.system("echo @acked s 1 > $PICCOLO_CHECKS; echo @acked s 2", final="echo @has s 2 >> $PICCOLO_CHECKS")
        self.expect(1, ONE, "`1` is missing", "lacks 1 of 2")
        for line in ("acked s 1", "@param x"):
            self.system(f"echo {line} >> $PICCOLO_CHECKS")
            self.expect(2, ONE, f"`{line}`: ")

    def test_assertions_without_an_sdk(self):
        self.system(f"echo '{assertion('always', 'm', condition=False)}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl")
        self.expect(1, ONE, "failed `m`")

    def test_the_banner_of_an_sdk_is_no_value(self):
        self.system(lines('@acked s Assertion output will be sent to: "/dev/assertions"'))
        self.expect(2, ONE, "the Antithesis SDK has printed its banner")

    def test_late_checks_are_named_beside_their_failure(self):
        self.write("late.py",
                   "import os, select\nselect.select([], [], [], 1)\nos.write(1, b'@call 1 write k x\\n@return 1\\n')\n")
        self.system("python3 -S late.py", lines("@call 1 read k", "@return 1 x"))
        self.expect(1, ONE, "this may be a false alarm: a buffers its checks, so they count too late")

    def test_checks_that_stay_in_a_buffer_do_not_pass(self):
        self.system("(echo @fail lost; sleep 1000) | grep @ | cat")
        self.expect(6, ONE, "no check ever left the output buffers")


class World(ChecksTest):
    def run_world(self, code, text, flags=("--faults", "none")):
        done = subprocess.run([os.environ["PROGRAMS"] + "/checks_world", "sim", *ONE, *flags, "--duration", "1s"],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(text, done.stdout)

    def test_checks_count_unasked_but_mistakes_only_warn(self):
        for code, line, text in ((1, "@fail lost: x", "failed `lost`"), (0, "@acked s 1", "was never checked"),
                                 (0, "@acked 1", "a field is missing")):
            self.system(lines(line))
            self.run_world(code, text)

    def test_a_world_with_a_final(self):
        for code, final, text in ((0, "[ -e once ] || { : > once; exit 1; }; echo @has s 1", "passed"),
                                  (1, "echo @has s", "`1` is missing"), (2, "echo @hs s 1", "unknown check"),
                                  (3, "exit 9", "its last exit code was 9")):
            self.system("echo @acked s 1 >> $PICCOLO_CHECKS", final=final)
            self.run_world(code, text)

    def test_only_the_well_formed_checks_of_a_node_count(self):
        self.write("checked", "")
        for code, line, text in ((0, "@agree with you, see you at noon", "warning: db printed `@agree with you, see you"),
                                 (0, "@has anyone seen it", "which is ignored"), (0, "@return 5", "which is ignored"),
                                 (1, "@fail lost: x", "failed `lost`")):
            self.system("true", node=lines("@reached start", line) + "\nexec sleep 1000")
            self.run_world(code, text, ["--faults", "none", "--strict"])
        self.system(lines("@agree with you, see you at noon"))
        self.run_world(2, "too many fields")

    def test_the_faults_and_the_output_are_not_in_the_detail(self):
        self.system("sleep 0.5; echo @fail lost: x")
        self.run_world(1, "fault: kill db", ["--fault", "100ms kill db, restart in 100ms", "--jsonl", "log.jsonl"])
        failure = json.loads(Path("log.jsonl").read_text().splitlines()[1])
        self.assertEqual(failure["detail"], "a: x")
        self.assertRegex(failure["explanation"], r"(?s)^a: x\n.*fault: kill db.*last lines of a")
        merged = subprocess.run([os.environ["PROGRAMS"] + "/checks_world", "merge", "log.jsonl"],
                                stdout=subprocess.PIPE, text=True, check=False)
        self.assertIn("fault: kill db", merged.stdout)

    def connect(self, to, listens="", protocol="tcp"):
        """The client tries once, after 300 ms. The server begins to listen after 100 ms."""
        self.write("checked", "")
        socket = "perl -MIO::Socket::INET -e '$it = IO::Socket::INET->new(Proto => q(%s), %s); %s'"
        backlog = ", Listen => 9" if protocol == "tcp" else ""
        self.system("sleep 0.3; " + socket % (protocol, f"PeerAddr => q({to}), Timeout => 0.2", "$it and $it->send(1)"),
                    node="sleep 0.1; exec " + socket % (protocol, f"LocalAddr => q({listens or '0.0.0.0'}:7000){backlog}",
                                                        "$it->recv($_, 9); sleep 1000"))

    def test_a_connection_that_a_fault_has_prevented_is_no_wrong_address(self):
        self.connect("db:7000")
        for fault in ("0s db refuses connections for 1s", "0s drop all packets a -> db for 1s", "200ms kill db, restart in 500ms",
                      "200ms stop db, restart in 500ms", "0s name db is unknown for 1s"):
            with self.subTest(fault):
                self.run_world(0, "passed", ["--fault", fault])
        self.connect("db:7000", protocol="udp")
        self.run_world(0, "passed", ["--fault", "0s drop all packets a -> db for 1s"])

    def test_a_fault_does_not_excuse_a_wrong_address(self):
        for to, listens in (("db:7001", ""), ("bd:7000", ""), ("localhost:7000", ""), ("10.9.9.9:7000", ""),
                            ("db:7000", "127.0.0.1")):
            with self.subTest(to):
                self.connect(to, listens)
                self.run_world(6, "the clients got nowhere", ["--fault", "200ms kill db, restart in 500ms"])


class BadInput(ChecksTest):
    def test_a_malformed_line_is_one_message(self):
        for line, text in (("@aked s 1", "unknown check `@aked`; did you mean `@acked`?"),
                           ("@acked s", "a field is missing; print `@acked NAME VALUE`"),
                           ("@acked s a b", "too many fields; print `@acked NAME VALUE`, with double quotes"),
                           ("@has s 1", "only `final` can report"), ("@rises n x", "`x` is not a number"),
                           ("@call 1 get k", "unknown operation `get`")):
            with self.subTest(line):
                self.system(lines(line))
                output = self.expect(2, ["--seeds", "1..1000", "--shard", "none"], f"a printed `{line}`: {text}")
                self.assertEqual(output.count(text), 1)

    def test_an_enormous_line_is_cut_off(self):
        enormous = "head -c 5000000 /dev/zero; echo"
        self.system(enormous + "; echo @fail after")
        self.expect(1, ONE, "failed `after`", "warning: a printed a line of more than 4 MiB")
        self.system("printf '@acked s '; " + enormous)
        self.assertLess(len(self.expect(2, ONE, "a line can have 4 MiB")), 10000)

    def test_the_state_of_the_checks_is_limited(self):
        self.system("seq -f '@reached %g' 1001")
        self.expect(2, ONE, "a printed `@reached 1001`: a run can have 1,000 different NAMEs")
        self.system(f"seq 10001 | sed 's/.*/{assertion('sometimes', '&')}/' > $ANTITHESIS_SDK_LOCAL_OUTPUT")
        self.expect(2, ONE, "a run can have 10,000 different messages")

    @needs_plain_build
    def test_the_number_of_values_is_limited(self):
        self.write("values", "".join(f"@acked s {value}\n" for value in range(1, 1000002)))
        self.system("cat values")
        self.expect(2, ONE, "a printed `@acked s 1000001`: a run can have 1,000,000 acknowledged values")


def assertion(kind, message, hit=True, must_hit=True, condition=True, **more):
    return json.dumps({"antithesis_assert": {"assert_type": kind, "hit": hit, "must_hit": must_hit, "condition": condition,
                                             "message": message, "id": message, **more}})


def asserts(*texts):
    return "".join(f"echo '{text}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT\n" for text in texts)


class Antithesis(ChecksTest):
    def test_what_fails_a_seed(self):
        place = {"file": "kv.go", "begin_line": 12}
        for line, text in (
                (assertion("always", "m", condition=False, location=place, details={"x": float("nan")}),
                 'db found the condition false at kv.go:12: {"x":"NaN"}'),
                (assertion("always", "m", must_hit=False, condition=False, details=None), "db found the condition false\n"),
                (assertion("always", "m", condition=[]), "db found the condition false\n"),
                (assertion("reachability", "m", must_hit=False, condition=False), "db reached unreachable code")):
            with self.subTest(text):
                self.system(node="sleep 1\n" + asserts(line) + "exec sleep 1000")
                self.expect(1, ONE, "failed `m` at 1.0", text)

    def test_a_condition_can_be_any_value_of_python_but_a_string(self):
        for code, conditions in ((0, (2, [0], {"a": 1})), (1, (0,)), (1, (None,)), (2, ("false",))):
            with self.subTest(conditions):
                self.system(asserts(*(assertion("always", "m", condition=each) for each in conditions)))
                self.expect(code, ONE)

    def test_what_is_judged_over_the_campaign(self):
        declared = [assertion(kind, kind + str(must_hit), False, must_hit, False) for kind, must_hit in (
            ("always", True), ("always", False), ("sometimes", True), ("reachability", True), ("reachability", False))]
        hits = [assertion(kind, kind + "True") for kind in ("always", "sometimes", "reachability")]
        self.system(asserts('{"antithesis_sdk": {}}', *declared, assertion("sometimes", "sometimesTrue", condition=False))
                    + "if [ $PICCOLO_SEED = 2 ]; then\n" + asserts(*hits) + "fi")
        self.assertEqual(self.result(6, ONE)["not_tested"], [
            "the always assertion `alwaysTrue` was never reached", "the reachable assertion `reachabilityTrue` was never reached",
            "the sometimes assertion `sometimesTrue` was never true"])
        self.assertEqual(self.result(0, TWO)["sometimes"], {"sometimesTrue": 1, "reachabilityTrue": 1})

    def test_however_the_file_is_opened_and_whatever_the_disk_does(self):
        self.write("sdk.py", "import os, time\ntime.sleep(1)\npath = os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT']\n"
                   "open(path, 'w').close()\nfile = os.open(path, os.O_RDWR | os.O_CREAT)\n"
                   "os.ftruncate(file, 0)\nos.fchmod(file, 0o644)\nos.fsync(file)\n"
                   f"with open(path, 'a') as out: out.write({assertion('always', 'm', condition=False)!r})\n")
        self.system(node="python3 -S sdk.py")
        self.expect(1, [*ONE, "--fault", "0s fill the disk of db for 3s"], "failed `m` at 1.0")

    def test_a_malformed_line_is_refused_unless_it_was_cut_off(self):
        self.system(asserts(assertion("often", "m")))
        self.expect(2, ONE, "a wrote to ANTITHESIS_SDK_LOCAL_OUTPUT `{", '`assert_type` must be "always"')
        self.system("""printf '{"antithesis_assert": {' > $ANTITHESIS_SDK_LOCAL_OUTPUT""")
        self.passes()


if __name__ == "__main__":
    main()
