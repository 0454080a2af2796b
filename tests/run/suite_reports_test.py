"""What the report of a test suite says about a failed case, and how `known` can name that case."""

from suites_test import IS_UP, ONE, OUTAGE, SuiteTest, junit
from support import main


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


if __name__ == "__main__":
    main()
