"""Test suites as teams have them: real runners, several result files, constant addresses, and the evidence for a failed case."""

import json
import re
import subprocess
import tomllib
from pathlib import Path

from support import main, piccolo
from workspace import GXX, RunTest

SUITE = Path(__file__).resolve().with_name("counting_suite.py")
ONE = ["--seeds", "1..1", "--check-determinism", "none"]
OUTAGE = ["--fault", "0s db refuses connections for 500ms"]
PYTEST = "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 python3 -m pytest -q -p no:cacheprovider --junitxml=junit.xml"
IS_UP = "redis-cli -h db PING >/dev/null 2>&1"


def lost_reply(number):
    return ["--fault", f"hang up (RST) before a message db -> tests within 1s at the {number} request of db"]


def junit(name, message=None):
    failure = "" if message is None else f'<failure message="{message}"/>'
    return f'<testsuite><testcase name="{name}">{failure}</testcase></testsuite>'


class SuiteTest(RunTest):
    def describe(self, run, keys='results = "junit.xml"', outages="['(?i)refused', '^outage', 'Down']", top='duration = "1s"'):
        self.write("piccolo.toml", f'{top}\n[node.db]\nrun = "redis-server --protected-mode no"\nready = "redis-cli -e PING"\n'
                   f"[client.tests]\nrun = '''{run}'''\nmust_succeed = true\noutages = {outages}\n{keys}\n")


class Reports(SuiteTest):
    def test_the_report_of_a_campaign_may_have_the_name_of_the_results(self):
        self.write("passed.xml", junit("case"))
        self.write("junit.xml", junit("left from a local run"))
        self.describe("redis-cli -h db PING && cp passed.xml junit.xml")
        self.expect(0, [*ONE, "--faults", "none", "--junit", "junit.xml"], "1 seed passed")
        self.assertIn('name="piccolo.', Path("junit.xml").read_text())
        self.refuse([*ONE, "--junit", "passed.xml"], "is an input")


class SeveralFailures(SuiteTest):
    LIBRARY = """import socket
class Down(Exception): pass
def fail(): raise Down("no server")
def call(how="directly"):
    try: socket.create_connection(("db", 6379)).close()
    except OSError:
        try: {}["cached address"]
        except KeyError:
            if how == "directly": raise Down("no server")
            fail()
def is_up():
    with socket.socket() as trial: return trial.connect_ex(("db", 6379)) == 0
"""
    CASES = """import pytest, library
def helper():
    try: assert library.is_up(), "the helper's own error"
    except AssertionError: raise library.Down("no server")
@pytest.fixture
def cleaned():
    yield
    library.call()
def test_wrapped(): library.call()
def test_wrapped_by_a_function(): library.call("by a function")
def test_wrapped_by_a_helper(): helper()
def test_group_of_outages():
    if not library.is_up(): raise ExceptionGroup("all", [library.Down("one"), library.Down("two")])
def test_wrong_assertion():
    try: assert library.is_up(), "a wrong balance"
    finally: library.call()
def test_key_before_a_clean_up():
    try:
        {True: 1}[library.is_up()]
    finally:
        library.call()
def test_handled_key():
    try:
        {}["db"]
    except KeyError:
        library.call()
    finally:
        library.call()
def test_handled_assertion():
    try:
        assert library.is_up(), "not yet"
    except AssertionError:
        library.call()
def test_assertion_handled_with_others():
    try:
        assert library.is_up(), "not yet"
    except (KeyError, Exception):
        library.call()
def test_wrong_before_a_fixture(cleaned): assert library.is_up()
def test_wrong_in_a_group():
    if not library.is_up(): raise ExceptionGroup("Down", [library.Down("one"), ExceptionGroup("inner", [ValueError("14")])])
"""

    def test_pytest_in_each_style_of_traceback(self):
        self.write("library.py", self.LIBRARY)
        self.write("test_all.py", self.CASES)
        wrong = set(re.findall(r"def (test_wrong\w+)", self.CASES))
        # Only the default style has enough source to show a `finally` or an `except`.
        handled = {"test_handled_assertion", "test_assertion_handled_with_others"}
        for style, more in (("auto", {"test_key_before_a_clean_up"}), ("short", handled), ("native", handled)):
            with self.subTest(style):
                self.describe(f"{PYTEST} --tb={style}", top='duration = "1s"\nrecovery_timeout = "9s"')
                cases = self.result(1, [*ONE, *OUTAGE])["cases"]
                self.assertEqual({each["name"] for each in cases if each["failed_seeds"] > 0}, wrong | more)

    def test_a_handled_exception_only_warns(self):
        self.write("passed.xml", junit("first_use"))
        self.write("failed.xml", """<testsuite><testcase name="first_use"><failure message="refused">test_a.py:3: in connection
E   KeyError: 'db'
During handling of the above exception, another exception occurred:
test_a.py:9: in test_first_use
test_a.py:5: in connection
lib.py:2: in connect
E   refused</failure></testcase></testsuite>""")
        command = f"{IS_UP} && cp passed.xml junit.xml || cp failed.xml junit.xml"
        self.describe(command)
        self.expect(0, [*ONE, *OUTAGE, "--strict"],
                    "warning: `first_use` also reported a message that is none of the `outages`: KeyError: 'db'")
        self.describe(command, top='duration = "1s"\nknown = ["KeyError"]')
        output = self.expect(0, [*ONE, *OUTAGE], "KeyError: 'db'")
        self.assertNotIn("warning", output)

    def test_ctest(self):
        tests = ('add_test(reaches bash -c "echo starting; : < /dev/tcp/db/6379")\nadd_test(skipped sh -c "exit 77")\n'
                 "set_tests_properties(skipped PROPERTIES SKIP_RETURN_CODE 77)\n"
                 "set_tests_properties(reaches PROPERTIES FIXTURES_SETUP db)\n"
                 "add_test(dependent true)\nset_tests_properties(dependent PROPERTIES FIXTURES_REQUIRED db)\n")
        self.write("CTestTestfile.cmake", tests)
        self.describe("ctest --output-junit junit.xml")
        self.expect(0, [*ONE, *OUTAGE], "/dev/tcp/db/6379: Connection refused (matches")
        self.write("CTestTestfile.cmake", tests + "add_test(missing ./not-built)\n")
        self.expect(1, [*ONE, *OUTAGE], "failed `missing`", "it was not started: Unable to find executable")

    def test_an_outage_in_an_output_that_ctest_has_cut_gets_a_warning(self):
        script = f"{IS_UP} && exit; echo FAIL: refused; seq 99; echo FAIL: 14; exit 1"
        self.write("CTestTestfile.cmake", f'add_test(pays sh -c "{script}")')
        self.describe("ctest --output-junit junit.xml")
        self.expect(1, [*ONE, *OUTAGE], "FAIL: 14")
        self.describe("ctest --output-junit junit.xml --test-output-size-failed 99")
        self.expect(0, [*ONE, *OUTAGE, "--strict"], "CTest has cut the output of a failed case of tests")

    def test_an_uncaught_exception_names_its_key(self):
        self.write("case.cpp", '#include <cstdlib>\n#include <stdexcept>\n'
                   f'int main() {{ if (std::system("{IS_UP}") != 0) throw std::runtime_error("refused"); }}\n')
        subprocess.run([GXX, "-o", "case", "case.cpp"], check=True)
        self.describe("./case", keys="")
        self.expect(1, [*ONE, *OUTAGE], "failed `crash`", "add `may_abort = true` to [client.tests]")
        self.describe("./case", keys="may_abort = true")
        self.expect(0, [*ONE, *OUTAGE], "what():  refused (matches")


class ResultFiles(SuiteTest):
    def suite(self, second, results):
        """During the outage, one class meets it, and `second` is the file of another one."""
        self.write("good.xml", junit("passes"))
        self.write("outage.xml", junit("adds", "refused"))
        self.write("second.xml", second)
        self.describe(f"""mkdir -p a/reports b/reports; echo '<failsafe-summary/>' > a/reports/summary.xml
if {IS_UP}; then cp good.xml a/reports/TEST-A.xml; exit 0; fi
cp outage.xml a/reports/TEST-A.xml; cp second.xml b/reports/TEST-B.xml; exit 1""", keys=f"results = {results}")

    def test_all_files_are_judged(self):
        for results in ('"*/reports/*.xml"', '"**/TEST-?.xml"', '["a/reports/TEST-A.xml", "**/*-*.xml"]'):
            with self.subTest(results):
                # The last pass does not write the second file, so a stale one would fail the recovery.
                self.suite(junit("pays", "outage"), results)
                self.expect(0, [*ONE, *OUTAGE], "pays: outage")
                self.suite(junit("pays", "expected 100"), results)
                self.expect(1, [*ONE, *OUTAGE], "failed `pays`")

    def test_a_broken_file_hides_no_wrong_answer(self):
        self.suite("<testsuite>", '"*/reports/*.xml"')
        self.expect(0, [*ONE, *OUTAGE], "was not judged after a fault")
        self.write("outage.xml", junit("adds", "expected 100"))
        self.expect(1, [*ONE, *OUTAGE], "failed `adds`")

    def test_a_wildcard_removes_only_earlier_results(self):
        others = {"pom.xml": "<project/>", "empty.xml": "", "notes.xml": "no XML", "cut.xml": "<?xml version='1.0'?><testsu"}
        for name, content in {**others, "good.txt": junit("passes"), "old.xml": junit("old", "expected 100")}.items():
            self.write(name, content)
        self.describe(f"ls {' '.join(others)} && [ ! -e old.xml ] && [ ! -e new.xml ] && {IS_UP} && cp good.txt new.xml",
                      keys='results = "**/*.xml"')
        self.expect(0, [*ONE, "--faults", "none"])

    def test_a_file_that_stays_is_only_read_if_the_pass_writes_it(self):
        late_root = f"<!--{'x' * 5000}-->"  # so that the file is not recognised, and stays
        self.write("good.txt", late_root + junit("passes"))
        self.write("old.xml", late_root + junit("old", "expected 100"))
        self.describe(f"{IS_UP} && cp good.txt new.xml", keys='results = "*.xml"')
        self.expect(0, [*ONE, "--faults", "none"])
        self.describe(f"{IS_UP} && [ -e new.xml ] || cp good.txt new.xml", keys='results = "*.xml"')
        self.expect(2, [*ONE, "--faults", "none"], "has not written it")
        self.describe(f"{IS_UP} && echo damaged > new.xml", keys='results = "*.xml"')
        self.expect(2, [*ONE, "--faults", "none"], "cannot read `new.xml`")

    def test_two_stars_at_the_end_match_all_results_below(self):
        self.write("failed.xml", junit("pays", "expected 100"))
        self.write("passed.xml", junit("pays"))
        for name, code in (("passed", 0), ("failed", 1)):
            self.describe(f"{IS_UP}; mkdir -p reports/a; echo log > reports/a.txt; cp {name}.xml reports/a/b.xml",
                          keys='results = "reports/**"')
            self.expect(code, [*ONE, "--faults", "none"], "failed `pays`" if code else "1 seed passed")

    def test_the_limit_of_names_counts_each_once(self):
        self.write("passed.txt", junit("pays"))
        Path("many").mkdir()
        for number in range(51_000):
            Path(f"many/{number}").hardlink_to("passed.txt")
        self.describe(f"{IS_UP}; cp passed.txt TEST-a.xml; sleep 2", keys='results = "**/TEST-*.xml"')
        self.expect(0, [*ONE, "--faults", "none"])

    def test_each_entry_must_match_after_a_success(self):
        self.suite("", '["a/reports/*.xml", "typo/*.xml"]')
        self.expect(2, [*ONE, "--faults", "none"], "cannot read `typo/*.xml`", "has not written it")

    def test_wrong_values(self):
        for results, text in (("[]", "`results` is empty"), ("[7]", "must contain strings"), ('[""]', "this path is empty")):
            self.describe("true", keys=f"results = {results}")
            self.expect(2, ONE, text)


class Localhost(SuiteTest):
    CLIENT = """import socket
for family, host in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::1"), (socket.AF_INET6, "::ffff:127.0.0.1")):
    with socket.socket(family) as link:
        link.connect((host, 7000))
        assert link.getpeername()[:2] == (host, 7000) and link.getsockname()[0] == host, link
        link.sendall(b"PING\\r\\n")
        assert link.recv(99) == b"+PONG\\r\\n"
with socket.socket() as link:
    assert link.connect_ex(("127.0.0.1", 7001)) != 0
"""

    def test_a_port_leads_to_a_node_over_a_link_with_faults(self):
        self.write("client.py", self.CLIENT)
        self.describe("python3 -IS client.py", keys='localhost = { 7000 = "db:6379" }')
        self.assertNotIn("refused on localhost", self.expect(0, [*ONE, "--faults", "none"]))
        self.expect(0, [*ONE, *OUTAGE], "ConnectionRefusedError")
        self.expect(1, [*ONE, *lost_reply("2nd")], "ConnectionResetError", "(db read it, but the reply was lost)")
        self.expect(0, ["shrink", "1", *lost_reply("2nd"), "-o", "repro.toml"])
        self.assertEqual(tomllib.loads(Path("repro.toml").read_text())["client"]["tests"]["localhost"], {"7000": "db:6379"})
        self.expect(1, ["replay", "repro.toml"], "ConnectionResetError")

    def test_a_refusal_suggests_the_key(self):
        advice = 'add `localhost = { 6379 = "db:6379" }` to [client.tests]'
        self.describe("redis-cli -e PING", keys="")
        self.expect(1, [*ONE, "--faults", "none"], advice)
        self.describe("redis-cli -e PING || echo skipped", keys="")
        self.assertIn(advice, piccolo(*ONE, "--faults", "none").out)

    def test_wrong_values(self):
        for value, text in (('{ web = "db:1" }', "`web` is not a port"), ('{ 70000 = "db:1" }', "from 1 to 65535"),
                            ("{ 80 = 80 }", "must lead to a node"), ('{ 80 = "db:x" }', "must lead to a node"),
                            ('{ 80 = "bd:80" }', "`bd` is not a node"), ('"db"', "a table")):
            with self.subTest(value):
                self.describe("true", keys=f"localhost = {value}")
                self.expect(2, ONE, text)
        self.write("piccolo.toml", '[node.n]\ncount = 2\nrun = "sleep 9"\n[client.c]\nrun = "true"\nlocalhost = { 80 = "n" }\n')
        self.expect(2, ONE, "`n` has 2 hosts", "write `n1:80`")

    def test_a_suite_on_the_host_of_its_server_gets_a_warning(self):
        warning = "no network fault could hit a link"
        self.describe("redis-cli -e PING", keys='on = "db"')
        self.assertIn(warning, piccolo(*ONE, "--faults", "network").out)
        self.assertNotIn(warning, piccolo(*ONE, "--faults", "pause").out)
        self.describe("redis-cli -e PING", keys='localhost = { 6379 = "db" }')
        self.assertNotIn(warning, piccolo(*ONE, "--faults", "network").out)


class Recovery(SuiteTest):
    def starts(self, code, ready_at):
        """The times at which the suite starts, if its service only works again at that time."""
        self.describe(f"echo began; redis-cli -h db PING; now=$(date +%s); [ -e start ] || echo $now > start\n"
                      f"[ $((now - $(cat start))) = 0 ] || [ $((now - $(cat start))) -ge {ready_at} ] "
                      "|| { echo outage; exit 1; }",
                      keys="", top='duration = "2s"\nrecovery_timeout = "60s"')
        log = self.expect(code, ["replay", "1", "--fault", "500ms kill db, restart in 100ms"])
        return [float(each) for each in re.findall(r"(?m)^ +([\d.]+) +tests +began", log)]

    def test_a_suite_that_keeps_failing_backs_off(self):
        self.assertIn(len(self.starts(3, 1000)), range(8, 13))

    def test_a_service_can_use_the_whole_timeout(self):
        self.assertGreater(self.starts(0, 59)[-1], 59)


class Evidence(SuiteTest):
    def counting(self, *cases):
        self.write("suite.py", SUITE.read_text())
        self.describe(f"python3 -IS suite.py {' '.join(cases)}", top='duration = "2s"\nlink.latency = "5ms"')

    def test_a_case_has_its_own_requests_and_faults(self):
        self.counting("plain", "retrying", "plain", "plain")
        output = self.expect(1, [*ONE, *lost_reply("15th"), *lost_reply("35th")], "requests of `retrying2`, which ran from about")
        self.assertRegex(output, r"INCR \w+.* \(db read it, but the reply was lost\)")
        evidence = "".join(line for line in output.splitlines() if line.startswith("  |"))
        self.assertIn("at the 15th request", evidence)
        for of_other_cases in ("SET ", "35th", "cannot tell"):
            self.assertNotIn(of_other_cases, evidence)

    def test_the_faults_of_the_same_moment_are_shown_too(self):
        self.counting("plain", "retrying")
        self.write("piccolo.toml", Path("piccolo.toml").read_text() + '[node.other]\nrun = "sleep 1000"\n')
        output = self.expect(1, [*ONE, *lost_reply("15th"), "--fault", "kill other, restart in 1ms at the 15th request of db"])
        self.assertRegex(output, r"requests of `retrying2`.*\n(  \|   .*\n)*.*fault: kill other")

    def test_results_without_times_say_so(self):
        self.counting("plain", "retrying")
        self.write("suite.py", SUITE.read_text().replace(' time="{time.time() - began:.3f}"', ""))
        self.expect(1, [*ONE, *lost_reply("15th")], "Piccolo cannot tell which requests belong to `retrying2`")

    def test_the_page_has_the_cases_and_the_destroyed_message(self):
        self.counting("plain", "retrying", "plain")
        self.expect(1, ["replay", "1", *lost_reply("5th"), *lost_reply("12th"), "--report", "page.html"])
        data = json.loads(re.search(r'(?s)<script [^>]*id="data">(.*?)</script>', Path("page.html").read_text())[1])
        self.assertEqual([(each["text"], each["outcome"]) for each in data["operations"]],
                         [("plain1", "excused"), ("retrying2", "wrong"), ("plain3", "passed")])
        self.assertRegex(data["faults"][1]["destroyed"], "^it destroyed the reply to tests -> db: INCR")

    def test_a_fault_names_its_message_in_other_failures_too(self):
        self.describe("redis-cli -e -h db INCR visits || echo '@fail visits: not counted'", keys="")
        self.expect(1, [*ONE, *lost_reply("1st")], "it destroyed the reply to tests -> db: INCR visits")


class Blame(RunTest):
    DB = '[node.db]\nrun = "redis-server --protected-mode no"\nready = "redis-cli -e PING"\ntrusted = true\n'
    PINGS = """exec 3<>/dev/tcp/db/6379 || exit 1
while sleep 0.25; do
  echo "@begin calls ping-$((++n))"
  [ $n = "$HANGS_AT" ] && sleep 999
  printf '*1\\r\\n$4\\r\\nPING\\r\\n' >&3 && read -r reply <&3
  echo "@end calls ping-$n"
done"""

    def test_the_faults_of_the_failing_host_come_first(self):
        self.write("piccolo.toml", 'recovery_timeout = "10s"\nduration = "4s"\n[node.n]\ncount = 2\nready = "true"\nrun = """\n'
                   '[ -e started ] && [ $PICCOLO_INDEX = 1 ] && exit 1\ntouch started; sync; exec sleep 999"""\n')
        others = [word for at in range(1, 8) for word in ("--fault", f"{at}00ms kill n2, restart in 10ms")]
        output = self.expect(3, [*ONE, "--fault", "50ms kill n1, restart in 1s", *others])
        self.assertRegex(output, r"(?s)faults before n1 began[^\n]*\n[^\n]*kill n1[^\n]*\n  \| faults of other hosts:.*kill n2")

    def test_a_request_is_blamed_on_what_broke_its_connection(self):
        self.write("app.sh", self.PINGS)
        self.write("piccolo.toml", f'duration = "8s"\n{self.DB}[client.app]\nrun = "bash app.sh"\n')
        output = self.expect(3, [*ONE, "--fault", "1.2s forget all connections app <-> db",
                                 "--fault", "1.21s throttle app -> db to 60000B/s for 3s"])
        self.assertRegex(output, r"app -> db: PING; hit by `forget all connections app <-> db` at 1.2\d* s\n")

    def test_the_label_belongs_to_the_failure_above_it(self):
        """Without faults, the same check fails for another reason."""
        self.write("app.sh", self.PINGS)
        self.write("piccolo.toml", f'{self.DB}[client.app]\nrun = "HANGS_AT=20 bash app.sh"\n')
        output = self.expect(3, ["--seeds", "1..8", "--keep-going", "--check-determinism", "none", "--verbose"])
        blamed = [each for each in re.findall(r"(?ms)^seed \d+ failed.*?needs at most: [^\n]*", output) if "hit by" in each]
        self.assertTrue(blamed, output)
        for story in blamed:
            self.assertNotIn("timing", story.splitlines()[-1])

    def test_a_line_that_is_cut_off_is_no_typo(self):
        self.write("piccolo.toml", 'duration = "1s"\n[node.db]\nrun = "sleep 999"\n[client.app]\n'
                   'run = "echo @reached start; printf \'@begin work\'; sleep 999"\n')
        self.assertNotIn("correct its keyword", piccolo(*ONE, "--faults", "none").out)


class StarterList(RunTest):
    OUTAGES = """FATAL: the database system is shutting down
FATAL: the database system is starting up
FATAL: the database system is not yet accepting connections
terminating connection due to administrator command
server closed the connection unexpectedly
no connection to the server
PG::ConnectionBad: PQsocket() can't get socket descriptor
Stream isn't writeable and enableOfflineQueue options is false
driver: bad connection
An I/O error occurred while sending to the backend.
LOADING Redis is loading the dataset in memory
Unexpected end of stream.
(2006, 'MySQL server has gone away')
Lost connection to MySQL server during query
Communications link failure
pymongo.errors.ServerSelectionTimeoutError: db:27017
interrupted at shutdown
NoHostAvailable: Unable to complete the operation against any hosts
kafka.errors.NoBrokersAvailable
NOT_LEADER_OR_FOLLOWER
CONNECTION_FORCED - broker forced connection closure with reason 'shutdown'
etcdserver: leader changed
nats: no responders available for request
neo4j.exceptions.ServiceUnavailable
Timeout of 2000ms exceeded.
connect: network is unreachable
connect EHOSTUNREACH 10.0.0.2:80"""
    BUGS = """internal error: entered unreachable code
assert 500 == 100
KeyError: 'timeout'
duplicate key value violates unique constraint
expected the connection count to be 2"""

    def test_it_matches_outages_and_no_bugs(self):
        text = self.expect(0, ["init", "-f", "-"])
        outages = re.sub(r"(?m)^# ", "", re.search(r"(?ms)^# outages = \[.*?^# \]", text)[0])
        messages = self.OUTAGES.splitlines() + self.BUGS.splitlines()
        cases = "".join(f'<testcase name="c{at}"><failure message="{each}"/></testcase>' for at, each in enumerate(messages))
        self.write("all.xml", f"<testsuite>{cases}</testsuite>")
        self.write("piccolo.toml", '[node.db]\nrun = "sleep 999"\n[client.tests]\nrun = "cp all.xml junit.xml"\n'
                   f'must_succeed = true\nresults = "junit.xml"\n{outages}\n')
        cases = self.result(1, [*ONE, "--faults", "none"])["cases"]
        self.assertCountEqual([messages[int(each["name"][1:])] for each in cases if each["failed_seeds"] > 0],
                              self.BUGS.splitlines())


if __name__ == "__main__":
    main()
