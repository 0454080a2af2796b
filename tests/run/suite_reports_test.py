"""What the report of a test suite says about a failed case, and how `known` can name that case."""

from suites_test import IS_UP, ONE, OUTAGE, SuiteTest, junit
from support import main, piccolo


class Failing(SuiteTest):
    def fails_with(self, cases, top="", **keys):
        """The suite reports these cases while its server is down, and passes afterwards."""
        self.write("passed.xml", junit("passes"))
        self.write("failed.xml", f"<testsuite>{cases}</testsuite>")
        self.describe(f"{IS_UP} && cp passed.xml junit.xml || cp failed.xml junit.xml", top=f'duration = "1s"\n{top}', **keys)


class CutMessages(Failing):
    CASE = """<testcase name="test_get"><failure message="[KeyError] exception expected, not...">
Failure:
test_get(Minitest::Result) [store_test.rb:9]:
[KeyError] exception expected, not
Class: IOError
Message: {}
---Backtrace---
/lib/refused.rb:9:in `get'
---------------</failure></testcase>"""

    def test_the_rest_of_the_message_is_judged_and_shown(self):
        self.fails_with(self.CASE.format("refused"))
        self.expect(0, [*ONE, *OUTAGE], "Message: refused (matches")
        self.fails_with(self.CASE.format("14"))
        self.expect(1, [*ONE, *OUTAGE], ": [KeyError] exception expected, not Class: IOError Message: 14\n")

    def test_patterns_for_the_cut_message_still_match(self):
        self.fails_with(self.CASE.format("14"), r"known = ['^test_get: .* expected, not\.\.\.$']")
        self.expect(0, [*ONE, *OUTAGE], "known failure")
        self.fails_with(self.CASE.format("14"), outages=r"['not\.\.\.$']")
        self.expect(0, [*ONE, *OUTAGE], "Message: 14 (matches")


class Classes(Failing):
    @staticmethod
    def case(class_name, name="test_size", message="2 != 1"):
        failure = f'<failure message="{message}"/>' if message else ""
        return f'<testcase classname="{class_name}" name="{name}">{failure}</testcase>'

    def test_the_report_has_the_class_but_the_invariant_does_not(self):
        self.fails_with(self.case("Plain", message="") + self.case("Priority"))
        self.expect(1, [*ONE, *OUTAGE], "failed `test_size` at", "the class of the failed case is `Priority`",
                    r"add '^Priority\.test_size$' to `known`")
        self.assertEqual(self.result(1, [*ONE, *OUTAGE])["failures"][0]["examples"][0]["invariant"], "test_size")
        self.fails_with(self.case("Priority"))
        self.expect(1, [*ONE, *OUTAGE], "the class of the failed case is `Priority`", "add '^test_size$' to `known`")

    def test_each_list_tells_cases_with_one_name_apart(self):
        self.fails_with("".join(self.case(each, name, message) for name, message in
                                (("test_size", "2 != 1"), ("test_pop", "no item"), ("test_push", "refused")) for each in "AB"))
        self.expect(1, [*ONE, *OUTAGE], "`B.test_size` failed in the same pass", "seed 1 failed `A.test_size`, one of",
                    "seed 1 failed `B.test_size`, one of", "also failed `A.test_pop`", "also failed `B.test_pop`")
        self.fails_with(self.case("A", message="") + self.case("B", message="refused"))
        self.expect(0, [*ONE, *OUTAGE], "B.test_size: refused (matches")

    def test_an_entry_of_known_can_select_one_class(self):
        both = self.case("a.Plain") + self.case("a.Priority")
        for entries, failed in ((r"'^a\.Plain\.test_size$'", {"a.Priority"}), (r"'^a\.Priority\.'", {"a.Plain"}),
                                (r"'^a\.Plain\.test_size: 2 != 1', '^a\.Priority\.test_size: 3'", {"a.Priority"}),
                                ("'^test_size$'", set()), ("'^test_size: 2 != 1$'", set()),
                                ("'Plain', '^a', '^.*Priority.*$'", {"a.Plain", "a.Priority"})):
            with self.subTest(entries):
                self.fails_with(both, f"known = [{entries}]")
                cases = self.result(1 if failed else 0, [*ONE, *OUTAGE])["cases"]
                self.assertEqual({each["class"] for each in cases if each["failed_seeds"] > 0}, failed)

    def test_the_suggested_entry_with_needs_only_hides_failures_under_faults(self):
        entry = r"'needs network: ^B\.test_size$'"
        cases = self.case("A", message="") + self.case("B")
        self.fails_with(cases)
        self.expect(1, [*ONE, *OUTAGE], f"{entry} is safer")
        self.fails_with(cases, f"known = [{entry}]")
        self.expect(0, [*ONE, *OUTAGE], "known failure")
        self.write("passed.xml", f"<testsuite>{cases}</testsuite>")
        self.expect(1, [*ONE, *OUTAGE], "failed `test_size`")
        self.assertNotIn("is safer", self.expect(1, [*ONE, "--faults", "none"]))


class RunnerThatStaysAlive(SuiteTest):
    def report(self, write, results="junit.xml"):
        self.write("passed.txt", junit("passes"))
        self.write("failed.txt", junit("hook", "refused"))
        self.describe(f"{IS_UP} && exec cp passed.txt junit.xml; {write}; sleep 999", keys=f'results = "{results}"',
                      top='duration = "1s"\nrecovery_timeout = "5s"')
        return self.expect(3, [*ONE, *OUTAGE], "and has not exited")

    def test_the_report_says_that_the_results_were_written(self):
        report = self.report("cp failed.txt junit.xml")
        self.assertIn("tests has written its complete results to `junit.xml` (cases: 1, failed: 1), but has not exited", report)
        self.assertIn("Mocha's `--exit`", report)
        self.assertNotIn("if it needs longer", report)
        self.assertIn("some or all results to `*.xml`", self.report("cp failed.txt junit.xml", "*.xml"))

    def test_a_suite_that_is_still_at_work_gets_no_such_advice(self):
        self.write("junit.xml", junit("left from a local run"))
        for write in ("true", "echo '<testsuite><testcase/>' > junit.xml"):
            self.assertNotIn("--exit", self.report(write))


class TrustedNodes(SuiteTest):
    def describe_node(self, keys):
        self.write("piccolo.toml", f'duration = "1s"\n[node.db]\nrun = "sleep 999"\n{keys}\n[client.c]\nrun = "sleep 1"\n')

    def test_a_kind_without_effect_names_the_key_that_rules_it_out(self):
        self.describe_node("trusted = true")
        self.expect(6, [*ONE, "--faults", "kill", "--jsonl", "log.jsonl"],
                    "kill had no effect: 0 injected; it needs a node that is not `trusted`")
        self.expect(6, ["merge", "log.jsonl"], "not `trusted`")
        self.expect(6, [*ONE, "--faults", "stop"], "`durable`")
        self.expect(6, [*ONE, "--faults", "power"], "all nodes are `trusted`")
        self.describe_node("")
        self.assertNotIn("trusted", piccolo(*ONE, "--faults", "full-disk", "--json").out)


if __name__ == "__main__":
    main()
