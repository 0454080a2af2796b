"""Each attempt of a command is counted, and only a fault that could have caused its error excuses it."""

import re
from pathlib import Path

from perl_sockets import SOCKETS
from support import main
from workspace import RunTest

# Answers the requests of each connection in turn. `reply` gets the number of the request and its path.
SERVER = SOCKETS + r"""
$SIG{PIPE} = "IGNORE";
sub call { my $s = shift; put $s, "GET / HTTP/1.1\r\n\r\n"; my $head = <$s>; $head && $head =~ / 200 / }
sub reply { my ($n, $path) = @_; %s }
my $listener = listener();
$/ = "\r\n\r\n";
while (accept my $peer, $listener) {
    while (my $request = <$peer>) {
        my $status = reply(++$count, (split " ", $request)[1]) or last;
        put $peer, "HTTP/1.1 $status Status\r\nContent-Length: 0\r\n\r\n";
    }
}
"""
CLIENT = SOCKETS + r"""
$/ = "\r\n\r\n";
for my $path (@ARGV) {
    my $s = dial("web") or die "connect: $!\n";
    put $s, "GET $path HTTP/1.1\r\n\r\n";
    my $head = <$s> or die "no reply\n";
    $head =~ / 200 / or die "FAILED: $path\n";
}
"""
WARN = 'wrong_answer = "warn"'
FIFTH_FAILS = "$n == 5 ? 500 : 200"
READY = "ready = \"bash -c 'exec 3<>/dev/tcp/127.0.0.1/80'\""


class AttemptsTest(RunTest):
    def node(self, name, reply, keys=READY):
        self.write(f"{name}.pl", SERVER % reply)
        return f'[node.{name}]\nrun = "perl {name}.pl"\n{keys}\n'

    def project(self, nodes, command="perl client.pl /", keys="must_succeed = true", top=""):
        self.write("client.pl", CLIENT)
        self.write("piccolo.toml", f"duration = \"8s\"\n{top}\n{nodes}[client.tests]\nrun = '''{command} '''\n{keys}\n")

    def seed(self, code, faults, *texts, more=()):
        words = [word for fault in faults for word in ("--fault", fault)] or ["--faults", "none"]
        return self.expect(code, ["--seeds", "1..1", "--shard", "none", "--check", "none", *words, *more], *texts)


class Excuses(AttemptsTest):
    def test_a_fault_excuses_the_errors_during_it(self):
        self.project(self.node("web", "200"))
        output = self.seed(0, ["1500ms kill web, restart in 2s"], more=["--strict"])
        self.assertRegex(output, r"attempts of `tests`: [1-9]\d* passed, 2 disturbed\n")
        self.assertIn("attempts of `web-ready`: 2 passed", output)

    def test_but_not_after_the_test_has_passed_again(self):
        self.project(self.node("web", FIFTH_FAILS))
        self.seed(1, ["900ms pause web for 300ms"], "failed `tests succeeds` at 4.", "no fault could have caused that")
        self.seed(0, ["3900ms isolate web for 300ms"], "1 disturbed")

    def test_nor_on_a_host_or_link_that_it_does_not_depend_on(self):
        self.project(self.node("web", FIFTH_FAILS) + self.node("other", "200"))
        self.seed(1, ["3500ms kill other, restart in 1s"], "failed `tests succeeds`")

    def test_it_depends_on_what_its_server_uses(self):
        self.project(self.node("web", 'call(dial("db") || return 500) ? 200 : 500') + self.node("db", "200"))
        self.seed(0, ["3500ms kill db, restart in 1s"], "1 disturbed")

    def test_even_if_that_only_shows_later(self):
        worker = self.node("worker", "200").replace("perl worker.pl", "perl worker.pl & sleep 1; perl client.pl /start; wait")
        self.project(self.node("web", '$up = 1 if $path eq "/start"; $up ? 200 : 503') + worker, "sleep 2; perl client.pl /")
        self.seed(0, ["500ms kill worker, restart in 3s"], " passed, 1 disturbed")

    def test_a_connection_that_a_fault_has_broken_excuses_it_later(self):
        pool = '$idle //= dial("db"); $n != 6 || call($idle) ? 200 : 500'
        self.project(self.node("web", pool) + self.node("db", "200"))
        self.seed(0, ["1500ms kill db, restart in 100ms"], " passed, 1 disturbed")

    def test_a_link_that_only_the_error_uses_revives_no_fault(self):
        self.project(self.node("web", '$n == 5 ? dial("logs") && 500 : 200') + self.node("logs", "200"))
        self.seed(1, ["900ms web refuses connections for 300ms"], "failed `tests succeeds`")

    def test_a_node_cannot_blame_the_network_after_a_test_has_passed(self):
        self.project(self.node("web", 'exit 7 if $n == 5 && mkdir "once"; 200'))
        self.seed(1, ["900ms web refuses connections for 300ms"], "failed `web keeps running`", "no fault could have caused that")
        self.seed(0, ["500ms kill web, restart in 100ms"])

    def test_a_declared_network_is_no_excuse(self):
        self.project(self.node("web", "$n == 5 ? 0 : 200"), top='link.latency = "10ms"')
        self.seed(1, [], "failed `tests succeeds`", "after `no reply`")

    def test_a_node_without_ready_is_up_once_it_has_answered(self):
        self.project(self.node("web", '$path eq "/b" && $n == 2 ? 404 : 200', ""), "sleep 0.1; perl client.pl /a /b")
        self.seed(1, [], "failed `tests succeeds`")
        self.project(self.node("web", "$n == 1 ? 503 : 200", ""), "sleep 0.1; perl client.pl /")
        self.seed(6, [], "perhaps because web was still starting; with a `ready` command", more=["--strict"])


class WrongAnswers(AttemptsTest):
    FAULT = ["1500ms kill db, restart in 1s"]

    def project(self, nodes, command="perl client.pl /", keys=f"must_succeed = true\n{WARN}"):
        super().project(nodes, command, keys)

    def service(self, status, keys=WARN):
        web = f'my $db = dial("db"); $db && call($db) ? 200 : {status}'
        self.project(self.node("web", web) + self.node("db", "200"), "perl client.pl /order", "must_succeed = true\n" + keys)

    def test_it_is_quoted_and_fails_a_strict_campaign(self):
        self.service(404)
        quote = "after `FAILED: /order`; its last request was `GET /order => 404 Status`"
        self.seed(0, self.FAULT, "warning: tests failed 1 time although each of its requests got a reply", quote)
        self.seed(6, self.FAULT, quote, more=["--strict", "--jsonl", "log"])
        self.expect(6, ["merge", "log"], quote, "1 disturbed")

    def test_a_lookup_without_an_answer_is_none(self):
        self.project(self.node("web", "200"), "perl client.pl / && sleep 1 && getent hosts web")
        self.assertNotIn("got a reply", self.seed(0, ["500ms isolate web for 25s"], "1 disturbed", more=["--duration", "30s"]))

    def test_an_outage_is_none(self):
        self.service(503)
        self.seed(0, self.FAULT, "1 disturbed", more=["--strict"])

    def test_the_client_need_not_read_the_body(self):
        for status in (404, 206):
            self.service(status)
            server = Path("web.pl").read_text()
            self.write("web.pl", server.replace(r'Length: 0\r\n\r\n"', r'Length: 99999\r\n\r\n" . "x" x 99999'))
            self.seed(6, self.FAULT, f"`GET /order => {status} Status", more=["--strict"])

    def test_a_slow_network_does_not_explain_an_error_of_the_server(self):
        self.project(self.node("web", FIFTH_FAILS))
        self.seed(6, ["0s delay all links by 1ms for 8s"], "`GET / => 500 Status`", "such as `delay all links", more=["--strict"])

    def test_a_lock_that_a_killed_node_has_left_fails_no_seed(self):
        web = 'call(dial("db")); sleep 1 if mkdir "first"; $n == 4 ? 503 : 200'
        self.project(self.node("web", web) + self.node("db", "200"), "timeout 2 perl client.pl /")
        self.seed(0, ["500ms kill web, restart in 100ms"], " 0 failed", "only a fault such as `kill web")
        self.seed(1, ["1500ms kill web, restart in 100ms"], "failed `tests succeeds`")

    def test_a_test_that_cannot_fail_is_named(self):
        self.project(self.node("web", "200"), "perl client.pl / 2>&1 | tee log")
        self.seed(6, [], "| tee log ` still exits with 0 in a control run in which no connection succeeds", more=["--strict"])
        self.project(self.node("web", "200"))
        self.seed(0, [], more=["--strict"])

    def test_the_key_decides(self):
        self.service(404, 'wrong_answer = "allow"')
        self.seed(0, self.FAULT, more=["--strict"])
        self.service(404, 'wrong_answer = "fail"')
        self.seed(1, self.FAULT, "failed `tests gets right answers`")
        self.service(404, 'wrong_answer = "error"')
        self.seed(2, self.FAULT, "wrong_answer", "allow")


class Deadlines(AttemptsTest):
    def test_a_long_suite_gets_its_time(self):
        self.project(self.node("web", "200"), "sleep 1; perl client.pl / || bad=1; sleep 600; test -z $bad")
        fault = "500ms kill web, restart in 1s"
        self.seed(0, [fault], "1 passed, 1 disturbed")
        self.expect(0, ["replay", "1", "--fault", fault], "seed 1 passed")
        self.seed(3, [fault], "tests has been running since 0", "raise `recovery_timeout`", more=["--recovery-timeout", "1m"])

    def test_a_timeout_lists_the_requests_without_a_reply(self):
        self.project(self.node("web", "sleep 1; 200"), "echo @begin get 1; perl client.pl /orders/42")
        self.seed(3, ["500ms power off web, back in 200ms"], "requests that were never answered:",
                  "tests -> web: GET /orders/42; hit by `power off web, back in 200ms` at 0.500000 s")

    def test_also_those_of_a_node(self):
        self.project(self.node("web", 'call(dial("db")) ? 200 : 500') + self.node("db", "sleep 1; 200"))
        self.seed(3, ["500ms power off db, back in 200ms"], "tests -> web: GET /\n", "web -> db: GET /; hit by `power off db")

    def test_a_timeout_does_not_end_an_open_request(self):
        command = "echo @begin get r$$; timeout 2 perl client.pl / && echo @end get r$$"
        self.project(self.node("web", "sleep 3 if $n == 3; 200"), command, "")
        self.seed(3, [], "failed `get`", "is still open when a timeout ends its client")
        own = "echo @begin get r$$; perl -e '$SIG{ALRM} = sub { exit 28 }; alarm 2; do \"./client.pl\"' / && echo @end get r$$"
        self.project(self.node("web", "sleep 3 if $n == 3; 200"), own, "")
        self.seed(3, [], "failed `get`", "is still open when a timeout ends its client")
        self.project(self.node("web", "200"), command, "")
        self.seed(0, ["1500ms isolate web for 3s"], "1 disturbed")


class Network(AttemptsTest):
    HURRIED = "timeout 0.1 perl client.pl / / / / / / / / / /"
    # The first attempt of `ready` may come before the server listens, and then counts as disturbed.
    ALL_PASSED = r"attempts of `tests`: \d+ passed\nattempts of `web-ready`: \d+ passed(, \d+ disturbed[^,\n]*)?\n"

    def test_it_is_fast_without_faults(self):
        self.project(self.node("web", "200"), self.HURRIED)
        output = self.expect(0, ["--seeds", "1..12", "--shard", "none", "--faults", "none", "--duration", "1s"], " passed")
        self.assertRegex(output, self.ALL_PASSED)

    def test_a_slow_one_is_counted_shrunk_and_named(self):
        self.project(self.node("web", "200"), self.HURRIED + " || echo @fail late", "")
        words = ["--faults", "clock-step", "--duration", "1s"]
        result = self.result(1, ["--seeds", "1..12", "--shard", "none", *words])
        self.assertGreater(result["faults"]["delay"]["observed"], 0)
        seed = str(result["failures"][0]["examples"][0]["seed"])
        self.expect(1, ["replay", seed, *words, "--verbose"], "from the start: delay all links by ")
        self.expect(0, ["shrink", seed, *words, "-o", "repro.toml"])
        self.assertEqual(re.findall(r'^  "0s (\w+ all links)', Path("repro.toml").read_text(), re.M), ["delay all links"])
        self.expect(1, ["replay", "repro.toml"], "failed `late`", "fault: delay all links")
        output = self.expect(0, ["--seeds", "1..12", "--shard", "none", *words, "--faults-max", "delay=0,loss=0"])
        self.assertRegex(output, self.ALL_PASSED)


class Panics(AttemptsTest):
    def test_a_start_that_a_fault_prevents_causes_no_warning(self):
        server = "import socket; s = socket.create_server(('', 80)); s.accept(); s.accept()"
        self.write("piccolo.toml", f'duration = "3s"\n[node.web]\nrun = """python3 -c "{server}" """\n')
        faults = ["1s restart web with its port taken for 500ms"]
        self.assertNotIn("warning: web panicked", self.seed(0, faults, "note: web panicked when faults hit it"))


class ExitsOfNodes(AttemptsTest):
    DIES_ONCE = "mkdir seen || exec sleep 1000; {}; sleep 2; echo bad; exit 9"

    def test_a_fault_elsewhere_is_no_excuse(self):
        worker = f'[node.worker]\nrun = "{self.DIES_ONCE.format("true")}"\nready = "true"\n'
        self.project(self.node("web", "200") + worker)
        self.seed(1, ["500ms kill web, restart in 100ms"], "failed `worker keeps running`")

    def test_without_facts_a_warning_names_the_key(self):
        worker = f'[node.worker]\nrun = "{self.DIES_ONCE.format("sleep 0.1; perl client.pl /")}"\n'
        self.project(self.node("web", "200") + worker, "sleep 4")
        self.seed(6, [], "worker exited with an error without a fault", "`ready`", more=["--strict"])
        self.project(self.node("web", "200") + worker)
        self.seed(1, [], "failed `worker keeps running`")


if __name__ == "__main__":
    main()
