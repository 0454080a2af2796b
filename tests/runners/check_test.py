"""sim::check and failed assertions, in each test framework and in a plain main."""

import re
import signal
import subprocess
import xml.etree.ElementTree as ET

from support import CATCH2, GTEST, PLAIN, PROGRAMS, SOURCES, Case, main


def place(file, text):
    lines = (SOURCES / "tests/runners" / file).read_text(encoding="utf-8").splitlines()
    return f"{file}:{next(number for number, line in enumerate(lines, 1) if text in line)}: "


class Report(Case):
    program = GTEST
    selector = "--gtest_filter="

    def only(self, name):
        return [self.program, self.selector + name]

    def replays(self, report, invariant):
        """The first command of the report runs the seed that it names. Returns its log."""
        failure = re.search(rf"seed \d+ failed `{invariant}` at [\d.]+", " ".join(report.split()))
        self.assertIsNotNone(failure, report)
        return self.expect(1, self.line("replay", report), failure[0])

    def shrinks(self, report, invariant):
        told = self.expect(0, self.line("shrink", report), "shrunk to")
        self.assertIn("<html", (self.root / self.line("report", told)).read_text(encoding="utf-8"))
        self.expect(1, self.line("replay", told), f"still fails `{invariant}`")
        return told


class GoogleTestWithoutAdapter(Report):
    program = PROGRAMS / "gtest_bare"

    def test_a_skip_skips_the_test_unless_a_seed_fails(self):
        self.expect(0, self.only("Skips.*"), "no hardware", "[ SKIPPED ] 2 tests")
        self.expect(1, self.only("Counter.SkipsAndFails"), "failed `assertion`", "1 FAILED TEST")

    def test_what_passes(self):
        self.expect(0, self.only("Passes.*"), "[ PASSED ] 4 tests")

    def test_shards_select_tests_but_not_seeds(self):
        self.expect(0, self.only("Passes.AllFormsOfSeeds"), "[ PASSED ] 1 test", GTEST_TOTAL_SHARDS="2", GTEST_SHARD_INDEX="0",
                    TEST_TOTAL_SHARDS="2", TEST_SHARD_INDEX="0", CI_NODE_TOTAL="3", CI_NODE_INDEX="2")

    def test_the_message_is_the_report_of_the_command(self):
        def plain(text):
            return [re.sub(r"\(.* seeds/s\)", "", line) for line in text.splitlines()
                    if not re.match("(  replay|  shrink|next):", line)]

        report = self.expect(1, self.only("Counter.Invariant"))
        printed = self.expect(1, [PLAIN, "sim", "--seeds", "1..20"], errors=subprocess.DEVNULL)
        self.assertIn("\n".join(plain(printed)), "\n".join(plain(report)))
        self.replays(report, "the count rises")
        self.expect(0, self.only("Counter.Invariant"), FIXED="1")

    def test_an_assertion_fails_its_seed_and_shrinks(self):
        report = self.expect(1, self.only("Counter.Expect"), "server: ", place("google_cases.cpp", "void expect_rise"),
                             "it began again", "needs at most")
        self.assertEqual((report.count("it began again"), report.count("failed `assertion` at")), (1, 3))  # three causes
        self.assertNotIn("[ RUN", self.expect(1, self.line("replay", report), errors=subprocess.DEVNULL))
        told = self.shrinks(report, "assertion")
        self.assertIn("shrunk to 1 of", told)
        self.expect(0, self.line("replay", told), "no longer fails", FIXED="1")

    def test_assertions_of_all_kinds_in_all_places(self):
        for name, text in (("Counter.Assert", place("google_cases.cpp", "void assert_rise")),
                           ("Counter.WithoutFork", "it began again"), ("Counter.SecondCall", "--piccolo-check 2"),
                           ("Some/Values.Fail/1", "second"), ("Places.Build", "in build"), ("Places.Mock", "never called"),
                           ("Places.Invariant", "in an invariant"), ("Places.Address", "nullptr")):
            with self.subTest(name):
                report = self.expect(1, self.only(name), text)
                self.assertNotIn("`deterministic`", report)
                self.replays(report, "assertion")

    def test_an_assertion_is_not_lost_when_the_result_is_ignored(self):
        for name in ("Ignored", "RunCampaign", "Run"):
            with self.subTest(name):
                self.expect(1, self.only(f"Counter.{name}"), "failed `assertion` at", "it began again", "1 FAILED TEST")

    def test_accidents_name_their_seed(self):
        for name, text in (("BuildThrows", "`build` threw: no such file"), ("InvariantThrows", "threw: no such key")):
            with self.subTest(name):
                report = self.expect(1, self.only(f"Accidents.{name}"), text)
                self.replays(report, "exception")
                self.shrinks(report, "exception")
        self.replays(self.expect(1, self.only("Accidents.CrashAfterAssertion"), "an assertion failed: "), "crash")
        self.expect(1, self.only("Accidents.Hang"), "seed 1 failed `hang`", "1 FAILED TEST")

    def test_a_signal_ends_the_program(self):
        self.expect(-signal.SIGTERM, self.only("Accidents.Signal"), "interrupted after")

    def test_a_command_that_reaches_no_call_fails(self):
        for name, number in (("Counter.Renamed", "1"), ("Passes.AMockThatIsSatisfied", "2")):
            self.expect(2, [*self.only(name), "--piccolo-check", number, "replay", "1"], f"did not reach call {number}")
        self.expect(2, [GTEST, "--piccolo-check", "replay", "1"], "the number of the call")

    def test_repeated_tests_replay(self):
        report = self.expect(1, [*self.only("Counter.Expect"), "--gtest_repeat=2"])
        self.expect(1, re.findall(r"(?m)^  replay: (.*)$", report)[-1], "failed `assertion`")


class GoogleTest(GoogleTestWithoutAdapter):
    program = GTEST

    def test_emitted_tests_fail_until_the_bug_is_fixed(self):
        self.expect(1, self.only("Repro.*"), "still fails `assertion`", "the count rises", "2 FAILED TESTS")
        self.expect(0, self.only("Repro.*"), "[ PASSED ] 2 tests", FIXED="1")


class Debugger(Report):
    def test_debug(self):
        replay = self.line("replay", self.expect(1, self.only("Counter.Expect")))
        self.expect(0, replay.replace(" replay ", " debug ") + " -- -batch -nx -ex backtrace", "expect_rise")


class SanitizedFunctions(Case):
    campaign = ["sim", "--seeds", "1..1", "--faults", "none", "--duration", "1s"]

    def test_a_sanitizer_with_shadow_memory_is_refused_with_the_cure(self):
        for flag, name in (("address", "AddressSanitizer"), ("thread", "ThreadSanitizer")):
            for variables in ({}, {"READY": "1"}):
                with self.subTest(flag=flag, **variables):
                    told = self.expect(2, [PROGRAMS / f"function_with_{flag}", *self.campaign], f"built with {name}",
                                       "separate executable", "posix::Executable", **variables)
                    self.assertEqual(len(told.splitlines()), 1, told)

    def test_ubsan_works(self):
        self.expect(0, [PROGRAMS / "function_with_undefined", *self.campaign], "passed")


class SanitizerSummary(Case):
    summary = "SUMMARY: AddressSanitizer: heap-buffer-overflow"
    program = f"{PROGRAMS}/posix_sanitized_address overflow"
    campaign = [PROGRAMS / "piccolo", "run", "--seeds", "1..1", "--faults", "none", "--duration", "1s", "--jsonl", "runs.jsonl"]

    def test_the_report_quotes_it_instead_of_the_legend(self):
        for role, node, client in (("db", self.program, "sleep 1"), ("c1", "sleep 9", self.program)):
            with self.subTest(role):
                told = self.expect(1, [*self.campaign, "--node", f"db={node}", "--client", client], "failed `crash`")
                self.assertIn(f"{role}: {self.summary}", told)
                self.assertNotIn("alloca redzone", told)
                detail = re.search(r'"detail": ?"(.*?)", ?"', (self.root / "runs.jsonl").read_text(encoding="utf-8"))
                self.assertIn("alloca redzone", detail[1])
                self.assertNotIn(self.summary, detail[1])


class Catch2WithoutAdapter(Report):
    program = PROGRAMS / "catch2_bare"

    def setUp(self):
        super().setUp()
        self.failed = subprocess.run([self.program, "fail in build"], capture_output=True, check=False).returncode
        self.assertIn(self.failed, (1, 42), "the exit code of a failed test depends on the version of Catch2")

    def test_what_passes(self):
        self.expect(0, [self.program, "passes"], "All tests passed (2 assertions")

    def test_an_assertion_fails_its_seed_and_shrinks(self):
        report = self.expect(self.failed, [self.program, "check"], "CHECK(count > previous): 1 > ", "it began again",
                             "assertions: 1 | 1 failed")
        self.assertNotIn("out of scope", report)
        self.assertIn(place("catch_cases.cpp", "CHECK(count > previous)"), self.replays(report, "assertion"))
        self.assertIn("shrunk to 1 of", self.shrinks(report, "assertion"))

    def test_assertions_of_all_kinds_in_all_places(self):
        for words, text in ((["*odd*"], "began again"), (["sections"], "began again"), (["sections", "-c", "bad"], "began again"),
                            (["require"], "REQUIRE(count"), (["require in an invariant"], "REQUIRE_FALSE("),
                            (["fail in build"], "no world"), (["throws"], "unexpected exception"),
                            (["does not throw"], "nothing was thrown")):
            with self.subTest(words):
                self.assertIn(text, self.replays(self.expect(self.failed, [self.program, *words]), "assertion"))

    def test_an_assertion_is_not_lost_when_the_result_is_ignored(self):
        for name in ("ignored", "run_campaign"):
            self.expect(self.failed, [self.program, name], "failed `assertion` at", "it began again")

    def test_workers_do_not_write_to_the_report_of_catch2(self):
        for name in ("check", "crash"):
            text = self.expect(self.failed, [self.program, name, "--reporter", "junit"], errors=subprocess.DEVNULL)
            suite = ET.fromstring(text)
            self.assertEqual(len(suite.findall(".//failure")), 1)


class Catch2(Catch2WithoutAdapter):
    program = CATCH2

    def test_emitted_tests_fail_until_the_bug_is_fixed(self):
        self.expect(self.failed, [self.program, "repro: *"], "still fails `assertion`", "test cases: 2 | 2 failed")
        self.expect(0, [self.program, "repro: *"], "in 2 test cases", FIXED="1")


class Doctest(Report):
    framework, source, selector, failed = "doctest", "doctest_cases.cpp", "--test-case=", 1
    program = PROGRAMS / "doctest_runner"
    repros = "repro: *"
    xml_options = ("--reporters=xml", "--out=log.xml")

    def test_a_warning_is_no_failure(self):
        self.expect(0, self.only("passes"))

    def test_an_assertion_fails_its_seed_and_shrinks(self):
        report = self.expect(self.failed, self.only("checks"), place(self.source, "(count > previous)"))
        self.assertEqual((report.count("it began again"), report.count("failed `assertion` at")), (1, 3), report)
        self.assertNotIn("adapters/", report)
        self.replays(report, "assertion")
        self.shrinks(report, "assertion")
        self.expect(0, self.only("checks"), FIXED="1")

    def test_assertions_of_all_kinds(self):
        for name, text in (("stops", "count > previous"), ("fails", "never good"), ("ignores", "was not tested")):
            with self.subTest(name):
                self.replays(self.expect(self.failed, self.only(name), text), "assertion")

    def test_the_framework_gets_its_assertions_back(self):
        self.expect(self.failed, self.only("continues"), "after the campaign")

    def test_workers_do_not_write_to_the_report_of_the_framework(self):
        for name, code in (("passes", 0), ("checks", self.failed)):
            self.expect(code, [*self.only(name), *self.xml_options])
            text = "".join(ET.parse(self.root / "log.xml").getroot().itertext())
            self.assertEqual(text.count("count > previous"), 3 if code else 0)  # once for each cause

    def test_a_forgotten_adapter_loses_no_failure(self):
        self.program = PROGRAMS / f"{self.framework}_bare"
        for command in ([], ["--piccolo-check", "1", "sim", "--seeds", "1..20", "--jobs", "2"],
                        ["--piccolo-check", "1", "replay", "1", "--fault", "1s kill server, restart in 1s"]):
            with self.subTest(command):
                self.expect(self.failed, self.only("checks") + command, f"<piccolo/sim/adapters/{self.framework}.hpp>")
                self.expect(0, self.only("checks") + command, FIXED="1")

    def test_emitted_tests_fail_until_the_bug_is_fixed(self):
        self.expect(self.failed, self.only(self.repros), "still fails `assertion`", "the count rises")
        self.expect(0, self.only(self.repros), FIXED="1")


class BoostTest(Doctest):
    framework, source, selector, failed = "boost_test", "boost_cases.cpp", "--run_test=", 201
    program = PROGRAMS / "boost_test_runner"
    repros = "Repro*"
    xml_options = ("--log_format=XML", "--log_sink=log.xml")


class PlainMain(Report):
    def test_it_replays_and_shrinks(self):
        report = self.expect(1, [PLAIN, "check"])
        self.assertEqual(report.count("buffered before"), 1)
        self.replays(report, "the count rises")
        self.shrinks(report, "the count rises")
        self.expect(0, [PLAIN, "check"], "all 20 seeds passed", FIXED="1")

    def test_an_ignored_failure_ends_the_program(self):
        self.expect(1, [PLAIN, "ignore"], "was not tested", "failed `the count rises`")
        self.expect(0, [PLAIN, "ignore"], FIXED="1")

    def test_junit_names_do_not_depend_on_the_result(self):
        def names(code, *words, **variables):
            self.expect(code, [PLAIN, *words, "--junit", "junit.xml"], **variables)
            suite = ET.parse(self.root / "junit.xml").getroot()
            self.assertEqual(len(suite.findall(".//failure")), int(code != 0))
            return [suite.get("name")] + [(each.get("classname"), each.get("name")) for each in suite.iter("testcase")]

        passing = names(0, "sim", "--seeds", "1..9", "--seed-from", "abcd", FIXED="1")
        self.assertEqual(passing, ["piccolo.counter", ("counter", "campaign")])
        self.assertEqual(names(1, "sim", "--seeds", "1..20", "--jsonl", "log"), passing)
        self.assertEqual(names(1, "merge", "log"), passing)
        self.assertEqual(names(6, "sim", "--seeds", "1..3", "--faults", "loss"), passing)
        self.assertEqual(names(1, "sim", "--seed", "1", "--fault", "1s kill server, restart in 1s"), passing)

    def test_a_wrong_framework(self):
        self.expect(2, [PLAIN, "shrink", "1", "--emit-test=gtst"], "use gtest, catch2, doctest or boost_test")


if __name__ == "__main__":
    main()
