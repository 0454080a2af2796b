"""What a user declares with `outages`, `results` and `drains`, and what ends with the faults."""

import re
import tomllib
from pathlib import Path

from attempts_test import READY, AttemptsTest
from support import main, piccolo

RESTART = ["1500ms kill web, restart in 1s"]
# Each path is a case. It appends, so a file that was not removed would be invalid.
SUITE = """
exec >>junit.xml; echo '<testsuite>'
for path; do
  echo "<testcase name='get $path'>"
  message=$(perl client.pl $path 2>&1) || { echo "<failure message='$message'/>"; code=1; }
  echo '</testcase>'; sleep 1
done
echo '</testsuite>'; exit $code
"""


class Outages(AttemptsTest):
    def suite(self, reply="200", command="sh suite.sh /a /b /c /d", outages="outages = ['^connect:']"):
        self.write("suite.sh", SUITE)
        self.project(self.node("web", reply), command, f'must_succeed = true\nresults = "junit.xml"\n{outages}')

    def test_a_declared_outage_is_listed_also_after_a_merge(self):
        self.suite()
        self.write("junit.xml", "from a real run")
        line = "  seed 1: get /c: connect: Connection refused (matches `^connect:`)"
        self.seed(0, RESTART, line, more=["--strict", "--jsonl", "log"])
        self.expect(0, ["merge", "log"], line)
        self.assertEqual(Path("junit.xml").read_text(), "from a real run")

    def test_it_does_not_excuse_another_case(self):
        forgetful = '$path eq "/d" && $n == 1 ? 404 : 200'
        self.suite(forgetful)
        self.seed(1, RESTART, "failed `get /d`", "GET /d => 404", more=["--duration", "4s", "--out", "found", "--no-bundle"])
        self.expect(1, ["replay", str(*Path("found").glob("*/repro.toml"))], "failed `get /d`")
        self.suite(forgetful, outages="")
        self.seed(0, RESTART, "get /d: FAILED: /d", "note: the messages of tests were not judged", more=["--strict"])

    def test_it_still_needs_a_fault_even_if_the_exit_code_is_hidden(self):
        self.suite("404", "sh suite.sh /a | cat", "outages = ['FAILED']")
        self.seed(1, [], "failed `tests succeeds`", "before any fault")

    def test_without_results_the_last_line_is_the_message(self):
        for outages, code in (("['refused']", 0), ("['timed out']", 1), ("[]", 1)):
            self.project(self.node("web", "200"), keys=f"must_succeed = true\noutages = {outages}")
            self.seed(code, RESTART, "connect: Connection refused")

    def test_an_attempt_that_timeout_ends_is_not_judged(self):
        self.suite(command="timeout 2 sh suite.sh /a")
        self.seed(0, ["1500ms isolate web for 3s"], "a timeout or a signal has ended it")
        self.suite(command="timeout 1 sleep 2 | cat")
        self.seed(2, [], "let no pipe hide the exit code of `timeout`")

    def test_a_random_hang_up_delivers_no_part_of_a_reply(self):
        command = """bash -c 'exec 3<>/dev/tcp/web/80; printf "GET / HTTP/1.1\\r\\n\\r\\n" >&3
            n=$(head -c 42 <&3 | wc -c); ((n == 42)) || { echo "got $n bytes"; exit 1; }'"""
        keys = "must_succeed = true\noutages = ['got 0 bytes']\n[faults.hup]\nform = 'inside'"
        self.project(self.node("web", "200"), command, keys)
        self.expect(0, ["--seeds", "1..9", "--shard", "none", "--faults", "hup"], "got 0 bytes")
        self.seed(1, ["1s hang up (RST) inside a message web -> tests within 2s #4"], "got 5 bytes")

    def test_a_wrong_file_is_named(self):
        for command, code, text in (("true", 2, "has not written it"), ("echo '<testsuite>' >junit.xml", 2, "line 2: no element"),
                                    ("truncate -s 1G junit.xml", 2, "16 MiB"), ("mkdir junit.xml", 2, "not a regular file"),
                                    ("echo '<testsuite/>' >junit.xml", 6, "never had a test case"),
                                    ("echo no module; false", 1, "has written no failed case")):
            self.suite(command=command)
            self.seed(code, [], "`junit.xml`", text)

    def results(self, xml):
        self.write("written.xml", xml)
        self.suite(command="cp written.xml junit.xml")

    def test_a_wrong_answer_counts_even_if_the_runner_repeats_the_case(self):
        for tries in ("<flakyFailure message='paid twice'/>",
                      "<failure message='connect: refused'/><rerunError message='paid twice'/>",
                      "<flakyError><stackTrace>paid twice</stackTrace><system-out>a log</system-out></flakyError>"):
            self.results(f"<testsuite><testcase name='pay'>{tries}</testcase></testsuite>")
            self.seed(1, [], "failed `pay`", ": paid twice\n")

    def test_the_message_of_a_module_that_pytest_cannot_import_is_its_exception(self):
        self.results("""<testsuite><testcase name="test_pay"><error message="collection failure">db.py:2: in connect
E   KeyError: 'pool'

During handling of the above exception, another exception occurred:
test_pay.py:2: in module
    db = connect(timeout=1)
E   OSError: no database</error></testcase></testsuite>""")
        self.seed(1, [], "failed `test_pay`", " s: OSError: no database\n")

    def test_the_declared_encoding_does_not_matter(self):
        for encoding in ("utf8", "windows-1252", "utf-16"):
            self.results(f"<?xml version='1.0' encoding='{encoding}'?><testsuite><testcase/></testsuite>")
            self.seed(0, [])

    def test_colours_are_removed_even_if_they_are_escaped_or_cut_off(self):
        for message in ("&#27;[31mpaid&#x1B;[0m &#38; lost", "paid &amp; lost\x1b[3"):
            self.results(f"<testsuite><testcase name='pay'><failure message='{message}'/></testcase></testsuite>")
            self.seed(1, [], "failed `pay`", " s: paid & lost\n")

    def test_wrong_keys_are_refused(self):
        for keys, text in (("outages = ['x']", "add `must_succeed = true`"), ("outages = 'x'", "a list"),
                           ('outages = ["\\bdown"]', "is a backspace"),
                           ("outages = ['x|']", "matches every message"), ("outages = ['(']", "piccolo.toml:8")):
            self.project(self.node("web", "200"), keys=keys)
            self.seed(2, [], text)

    def test_the_list_of_init_knows_outages_from_wrong_answers(self):
        text = self.expect(0, ["init", "-f", "-"])
        patterns = tomllib.loads(re.sub("(?m)^# ", "", text[text.index("# outages"):]))["outages"]
        for message, is_outage in (("curl: (52) Empty", True), ("TypeError: fetch failed", True), ("<Response [503]>", True),
                                   ("This operation was aborted", True), ("aborted", True), ("the order was aborted", False),
                                   ("assert 503 == 200", True), ("{ status: 404, timedOut: false }", False),
                                   ("AssertionError: 500 != get(timeout=5)", False), ("(22) returned error: 404", False)):
            self.assertEqual(any(re.search(each, message) for each in patterns), is_outage, message)

    def test_a_final_that_was_repeated_is_listed(self):
        self.project(self.node("web", "200"), top='final = "! mkdir seen || { echo 3 rows differ; false; }"')
        self.seed(0, [], "final: 3 rows differ (it was repeated)")


class Drains(AttemptsTest):
    STOP = "500ms stop web, restart in 100ms"

    def service(self, reply, keys="drains = true", command="perl client.pl /slow"):
        self.project(self.node("web", reply, f"{READY}\n{keys}"), command)

    def test_a_dropped_request_fails_only_if_declared(self):
        self.service("sleep 1; 200")
        self.seed(1, [self.STOP], "failed `web drains`", "it read `GET /slow`", "after `no reply`")
        self.service("sleep 1; 200", "")
        self.seed(0, [self.STOP])

    def test_an_answered_one_is_counted(self):
        self.service("$SIG{TERM} = sub { alarm 1 }; sleep 1; 200")
        self.seed(0, [self.STOP], "check `web drains`: evaluated 1 time", more=["--strict"])

    def test_a_campaign_that_never_tests_it_says_so(self):
        words = ["--seeds", "1..12", "--shard", "none", "--check", "none", "--faults", "deploys", "--strict"]
        self.service("200", command="bash -c 'exec 3<>/dev/tcp/web/80'")
        self.expect(6, words, "its `drains` was not tested")
        self.service("$SIG{TERM} = sub { alarm 1 }; sleep 1; 200")
        self.assertNotIn("`drains` was not tested", piccolo(*words).out)

    def test_an_upgrade_is_a_clean_stop(self):
        self.service("sleep 1; 200", 'drains = true\nupgrade = "perl web.pl new"')
        self.seed(1, ["500ms upgrade web, restart in 2s"], "failed `web drains`")

    def test_tls_is_not_passed_in_silence(self):
        self.service("200", command="""bash -c 'printf "\\x16\\x03\\x01" >/dev/tcp/web/80'""")
        self.seed(6, [self.STOP], "`drains` cannot see the requests to web within TLS", more=["--strict"])

    def test_other_losses_are_excused(self):
        self.service('$SIG{TERM} = "IGNORE"; sleep 1; 200')
        self.seed(0, [self.STOP, "550ms kill web, restart in 100ms"])
        self.service("sleep 1; 200")
        self.seed(0, ["1500ms stop web, restart in 1s"], "1 disturbed")
        self.service("sleep 1; 200", command="timeout 0.2 perl client.pl /; sleep 1")
        self.seed(0, [self.STOP])


class EndOfFaults(AttemptsTest):
    OUTAGE = ["500ms power off web, back in 200ms"]

    def test_clocks_are_set_right(self):
        self.project(self.node("web", "time"), "true", top='final = "date +@fail\\\\ clock:\\\\ %FT%T"\nfinal_on = "web"')
        right = re.search(r"\S+T\d\d:\S+", self.seed(1, []))[0]
        self.seed(1, ["1s step the wall clock of web by 48h", "0s drift the clock of web by -100000ppm for 8s"], right)

    def test_a_test_without_a_timeout_is_freed(self):
        self.project(self.node("web", "sleep 1; 200"))
        self.seed(0, self.OUTAGE, "1 disturbed", more=["--strict"])

    def test_but_not_within_a_request_that_it_has_begun(self):
        command = "echo @begin get $$; perl client.pl /; echo @end get $$"
        self.project(self.node("web", "sleep 1; 200"), command)
        self.seed(3, self.OUTAGE, "is still open")
        self.project(self.node("web", "sleep 1; 200"), f"timeout 30 sh -c '{command}'", "")
        self.seed(6, ["2500ms power off web, back in 200ms"], "had been open for 15s without a fault", more=["--strict"])


if __name__ == "__main__":
    main()
