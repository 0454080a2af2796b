"""Readable traffic, and the path of a value (docs/guide/replay.md)."""

import json
import re
from pathlib import Path

from support import main, piccolo
from workspace import RunTest

# Books each request in a file, and replies after a second. Only `/sync/` syncs the file.
SERVER = r"""
use IO::Socket::INET;
$SIG{PIPE} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalPort => 7777, Listen => 5, ReuseAddr => 1) or die;
open(my $ledger, '>>', 'ledger') or die;
while (my $client = $listener->accept) {
    my ($path) = <$client> =~ / (\S+)/;
    while (<$client>) { last if /^\r$/ }
    my $body = `cat ledger`;
    if ($path =~ m{^/(pay|sync)/(.+)}) {
        my ($how, $value) = ($1, $2);
        syswrite $ledger, "$value\n";
        $ledger->sync if $how eq 'sync';
        $body = "paid";
        sleep 1;
    }
    syswrite $client, "HTTP/1.1 200 OK\r\nContent-Length: " . length($body) . "\r\n\r\n$body";
}
"""
PAY = "until curl -fsS -u shop:hunter2 db:7777/{}/order-4711 >/dev/null 2>&1; do sleep 2; done; echo @acked paid order-4711"
HAS = "all=$(curl -fsS db:7777/) && echo @has paid $all"
POWER_LOSS = "2s power off db, back in 1s, losing unsynced data"
RESET = "hang up (RST) on a stream shop <-> db #1"
ONE = ["--seeds", "1..1", "--shard", "none", "--check", "none"]


class FollowTest(RunTest):
    def system(self, client, final, *faults):
        self.write("server.pl", SERVER)
        self.write("piccolo.toml", f"""duration = "6s"
final = '{final}'
[node.db]
run = "exec perl server.pl"
ready = "curl -fsS localhost:7777/"
[client.shop]
run = '{client}; exec sleep 1000'
[faults]
list = {json.dumps(faults)}
""")

    def path_in(self, output):
        """The steps, without their times."""
        found = re.search(r"path of `.*\n((?:(?:  \| )? +\d+\.\d{6}  .*\n)+)", output)
        self.assertTrue(found, output)
        return re.findall(r"\d\.\d{6}  (.*)", re.sub(r"at [\d.]+ s", "at T", found[1]))

    def test_the_log_has_requests_and_replies_without_secrets(self):
        self.system(PAY.format("pay"), HAS)
        log = self.expect(0, ["replay", "1", "--detail", "data", "--report", "run.html"],
                          "wrote GET /pay/order-4711 [Authorization: ***] to 10.0.0.1:7777\n", "read 200 OK paid from ")
        page = Path("run.html").read_text()
        self.assertIn("GET /pay/order-4711 [Authorization: ***]", page)
        self.assertNotIn("c2hvcDpodW50ZXIy", log + page)
        self.assertNotIn("GET /pay", self.expect(0, ["replay", "1"]))

    def test_a_value_is_followed_through_a_masked_websocket_frame(self):
        frame = b"\x81\x8e" + b"\x91" * 4 + bytes(each ^ 0x91 for each in b"pay order-4711")
        Path("frame").write_bytes(frame)
        self.write("server.sh", r"read line; printf 'HTTP/1.1 101 \r\nUpgrade: websocket\r\n\r\n'; cat >/dev/null")
        self.write("client.sh", r"sleep 1; exec 3<>/dev/tcp/db/80; printf 'GET / HTTP/1.1\r\n\r\n' >&3; read line <&3; "
                   "cat frame >&3; sleep 1; echo @fail paid: order-4711")
        self.write("piccolo.toml", '[node.db]\nrun = "busybox nc -l -p 80 -e sh server.sh"\n'
                   '[client.c]\nrun = "bash client.sh"\n[faults]\nkinds = "none"\n')
        self.assertIn("c -> db: pay order-4711", self.path_in(self.expect(1, ONE)))

    def test_a_lost_write_is_told_wherever_its_failure_is(self):
        self.system(PAY.format("pay"), HAS, POWER_LOSS)
        steps = ["shop -> db: GET /pay/order-4711 [Authorization: ***]", "db: writes it to `ledger` (not synced)",
                 "db -> shop: 200 OK paid", "shop: @acked paid order-4711", "fault: " + POWER_LOSS[3:],
                 "db: loses it from `ledger` (the write was not synced; the power loss undid the creation of `ledger`, "
                 "because its directory was not synced)"]
        self.assertEqual(self.path_in(self.expect(1, ONE)), steps)
        shrunk = self.path_in(self.expect(1, [*ONE, "--out", "out", "--no-bundle"]))
        self.assertEqual(shrunk, [*steps[:4], "fault: power off db, back in 1ms, losing unsynced data in files ledger", steps[5]])
        self.assertEqual(self.path_in(self.expect(1, ["replay", "1"])), steps)
        self.assertEqual(self.path_in(self.result(1, ["replay", "1"])["path"] + "\n"), steps)
        saved = next(Path("out").iterdir())
        self.assertEqual(self.path_in((saved / "failure.txt").read_text())[-1], steps[-1])
        self.assertIn('"path":{"value":"order-4711"', (saved / "report.html").read_text())

    def test_a_synced_file_outside_the_volumes_is_lost(self):
        self.system(PAY.format("sync"), HAS, "2s recreate db, back in 1s")
        self.write("piccolo.toml", Path("piccolo.toml").read_text().replace("[node.db]", "[node.db]\nstateless = true"))
        self.assertEqual(self.path_in(self.expect(1, ONE))[-2:],
                         ["fault: recreate db, back in 1s", "db: loses it from `ledger` (the file is outside the volumes)"])

    def test_a_retry_is_told_with_the_fault_before_it(self):
        for final in ("echo @once paid $(curl -fsS db:7777/)", "echo @fail twice: $(curl -fsS db:7777/ | uniq -d), again"):
            self.system(PAY.format("sync"), final, "500ms " + RESET, "5s pause db for 10ms")
            steps = self.path_in(self.expect(1, ONE))
            steps[2] = re.sub(r"shop at [\d.]+:\d+", "shop at ADDRESS", steps[2])
            self.assertEqual(steps[1:4], ["db: writes it to `ledger` (synced at T)",
                                          f"fault: {RESET.removesuffix(' #1')} (between shop at ADDRESS and db at 10.0.0.1:7777)",
                                          "shop: gets connection_reset on its connection to db without a reply"])
            self.assertIn("shop -> db: GET /sync/order-4711 [Authorization: ***] (retry)", steps)
            self.assertEqual(steps.count("db: writes it to `ledger` (synced at T)"), 2)
            self.assertNotIn("pause", " ".join(steps))

    def test_any_text_is_followed_in_the_same_run(self):
        self.system(PAY.format("sync"), HAS, POWER_LOSS)
        output = self.expect(0, ["replay", "1", "--follow", "4711"])
        self.assertEqual(self.hash_of(output), self.hash_of(self.expect(0, ["replay", "1"])))
        self.assertIn("db: writes it to `ledger` (synced at T)", self.path_in(output))
        self.assertNotIn("loses it", output)
        self.expect(0, ["replay", "1", "--follow", "471"], "cannot see `471` in any message or file")
        self.refuse(["replay", "1", "--follow", ""], "--follow")

    def test_an_encoded_value_cannot_be_seen(self):
        self.system("curl -s db:7777/pay/$(echo order-4711 | tr a-z b-za); echo; echo @acked paid order-4711", HAS)
        self.expect(1, ONE, "| cannot see `order-4711` in any message or file: it may be encoded or encrypted")

    def test_base64_and_hexadecimal_are_followed_at_any_offset(self):
        for encoder, name in (("base64", "base64"), ("od -An -tx1 | tr -dc 0-9a-f", "hexadecimal")):
            pay = f"curl -s db:7777/pay/$(echo $v | {encoder})"
            self.system(f"for v in order-4711 =order-4711 ==order-4711 order-47110 order-4712; do {pay}; done", "true")
            steps = self.path_in(self.expect(0, ["replay", "1", "--follow", "order-4711"]))
            self.assertEqual(len([step for step in steps if step.startswith("shop -> db") and f"(in {name})" in step]), 3, steps)
            self.assertIn(f"db: writes it in {name} to `ledger` (not synced)", steps)

    def test_it_is_told_where_a_value_goes_out_of_sight(self):
        # The relay passes each line on to the database: after a ClientHello of TLS, or in another alphabet.
        self.write("relay.pl", r"""use IO::Socket::INET;
my $listener = IO::Socket::INET->new(LocalPort => 80, Listen => 5) or die;
while (my $client = $listener->accept) {
    (my $line = <$client>) =~ tr/a-z/b-za/;
    syswrite IO::Socket::INET->new("db:7777"), ($ARGV[0] eq "tls" ? "\x16\3\1\0\1\1" : "") . "$line\r\n";
}""")
        for how, step in (("tls", "web -> db: encrypted with TLS, and not searched"),
                          ("plain", "web: sends 13 bytes to db (the value is not visible there, "
                                    "but may be encoded or compressed)")):
            self.system('sleep 1; bash -c "echo order-4711 > /dev/tcp/web/80"', "true")
            self.write("piccolo.toml", Path("piccolo.toml").read_text() + f'[node.web]\nrun = "exec perl relay.pl {how}"\n')
            self.assertEqual(self.path_in(self.expect(0, ["replay", "1", "--follow", "order-4711"])),
                             ["shop -> web: order-4711", step])

    def steps_on_disk(self, script, *faults):
        self.write("job", f"[ -e started ] || {{ touch started; sync; sleep 1; {script}; }}; exec sleep 1000")
        self.write("piccolo.toml", f'duration = "6s"\n[node.db]\nrun = "sh job"\n[faults]\nlist = {json.dumps(faults)}\n')
        return self.path_in(self.expect(0, ["replay", "1", "--follow", "order-4711"]))

    def test_a_power_loss_is_told_with_what_it_undid(self):
        undid = "the power loss undid the {}, because its directory was not synced"
        for script, last in (
                ("echo order-4711 > new; sync new; mv new data", f"db: loses it from `data` ({undid.format('rename of `new`')})"),
                ("touch data; sync; echo order-4711 > data",
                 "db: loses it from `data` (the write was not synced, so page 0 of the file kept its old content)"),
                ("echo order-4711 > data; sync; rm data",
                 "db: has it in `data` again (the power loss undid its removal, which was not synced)"),
                ("echo order-4711 > data; sync; : > index",
                 f"fault: {POWER_LOSS[3:]} (it undid what was not synced: the name `index` was rolled back)")):
            self.assertEqual(self.steps_on_disk(script, POWER_LOSS)[-1], last)

    def test_a_flipped_bit_is_told_with_its_file(self):
        self.system(PAY.format("sync"), "echo @fail x", "2s flip a bit in a file of db #0 in files ledger")
        self.assertRegex(self.expect(1, ONE), r"flipped a bit of byte \d+ of `ledger`")

    def test_a_short_value_is_followed_from_its_client(self):
        self.system(PAY.format("pay").replace("order-4711", "7"), HAS, POWER_LOSS)
        output = self.expect(1, ONE, "`7` is short, so some of these steps may be about something else")
        self.assertIn("shop -> db: GET /pay/7 ", self.path_in(output)[0])

    def test_the_only_fault_is_left_out_unless_it_has_met_the_value(self):
        self.system(PAY.format("sync"), "echo @fail gone: order-4711", "2s power off other, back in 100ms")
        self.write("piccolo.toml", Path("piccolo.toml").read_text() + '[node.other]\nrun = "sleep 1000"\n')
        steps = self.path_in(self.expect(1, ONE))
        self.assertIn("db: writes it to `ledger` (synced at T)", steps)
        self.assertNotIn("fault", " ".join(steps))

    def test_a_failed_sync_is_told_with_its_fault(self):
        steps = self.steps_on_disk("touch data; sync; sleep 0.5; echo order-4711 > data; sync data",
                                   "500ms pause db for 10ms", "1.3s fail syncs on db for 500ms", POWER_LOSS)
        self.assertEqual(steps[0], "fault: fail syncs on db for 500ms")
        self.assertIn("db: loses it from `data` (its sync had failed, so ", steps[-1])

    def test_a_kill_is_no_loss_and_is_only_shown_if_it_met_the_value(self):
        self.write("keep.pl", r"""use IO::Socket::INET;
my $listener = IO::Socket::INET->new(LocalPort => 80, Listen => 5, ReuseAddr => 1) or die;
while (my $client = $listener->accept) {
    my $line = <$client>;
    if ($line =~ /^put (.*)/) { open(my $file, '>', 'kept'); print $file scalar reverse $1; }
    syswrite $client, $line =~ /^get/ ? reverse(`cat kept`) . "\n" : "ok\n";
}""")
        self.write("ask", 'exec 3<>/dev/tcp/web/80; echo "$@" >&3; read -r reply <&3')
        kills = ["500ms kill db, restart in 1ms", "2s kill web, restart in 1ms"]

        def faults_in_path(then, *faults):
            self.system(f"sleep 1; bash ask put order-4711; sleep 2; {then}", "true", *faults)
            self.write("piccolo.toml", Path("piccolo.toml").read_text() + '[node.web]\nrun = "exec perl keep.pl"\n')
            steps = self.path_in(self.expect(0, ["replay", "1", "--follow", "order-4711"]))
            self.assertNotIn("loses", " ".join(steps))
            return [step[len("fault: "):] for step in steps if step.startswith("fault: ")]

        self.assertEqual(faults_in_path("true", *kills), [kills[1][3:] + " (web had the value, and was not seen to store it)"])
        self.assertEqual(faults_in_path("bash ask get", *kills), [])
        self.assertEqual(faults_in_path("bash ask get", kills[1]), [kills[1][3:] + " (web still has the value at T)"])

    def test_a_shrunk_run_shows_all_its_faults_and_no_others(self):
        # The client only skips the sync if the server was down, before there is a value.
        client = "sleep 0.2; curl -fs db:7777/ && how=sync; sleep 0.5; " + PAY.format("${how:-pay}")
        self.system(client, HAS, "100ms kill db, restart in 400ms", "600ms pause shop for 1ms", "4s" + POWER_LOSS[2:])
        self.write("piccolo.toml", Path("piccolo.toml").read_text() + '[link]\nlatency = "100us"\n')

        def faults_in(output):
            return [step.split()[1] for step in self.path_in(output) if step.startswith("fault: ")]

        self.assertEqual(faults_in(self.expect(1, ONE)), ["power"])
        shrink = ["shrink", "1", "-o", "repro.toml", "--jobs", "1", "--cpu-budget", "1h"]  # sanitized builds exceed the default
        self.assertEqual(faults_in(self.expect(0, shrink)), ["kill", "power"])
        self.assertEqual(faults_in(self.expect(1, ["replay", "repro.toml"])), ["kill", "power"])
        self.write("repro.toml", Path("repro.toml").read_text().replace("[repro]\n", "[repro]\ncut_short = true\n"))
        self.assertEqual(faults_in(self.expect(1, ["replay", "repro.toml"])), ["power"])

    def test_a_word_of_any_failure_is_followed_unless_it_is_routine(self):
        pay = "for v in banana order-17 error; do curl -s db:7777/pay/$v; done >/dev/null"
        for text, value in (("echo @fail x: error 200 for order-17.", "order-17"), ("echo @fail x: the banana is gone", "banana"),
                            ("echo no row for /pay/order-17; exit 1", "order-17"),
                            ("echo @fail x: error: GET db:7777 gave 200 OK and not order-18", None)):
            self.system(pay, text)
            output = self.expect(3 if "exit" in text else 1, ONE)
            self.assertEqual(re.findall("path of `(.*)`|cannot see", output), [value] if value else [], output)

    def test_a_uuid_is_also_found_as_bytes(self):
        self.write("store", """perl -e 'print "\\0", pack("H*", "0123456789abcdef" x 2)' > table; sync table""")
        self.system("sh store", "true")
        output = self.expect(0, ["replay", "1", "--follow", "01234567-89ab-cdef-0123-456789abcdef"])
        self.assertEqual(self.path_in(output), ["shop: writes it to `table` (synced at T)"])

    def test_a_sync_of_a_replacement_is_not_one_of_the_replaced_file(self):
        self.system("echo order-4711 > a; echo order-4711 > b; mv b a; sync a", "true")
        self.assertEqual(self.path_in(self.expect(0, ["replay", "1", "--follow", "order-4711"])),
                         ["shop: writes it to `a` (not synced)", "shop: writes it to `b`, later renamed to `a` (synced at T)"])

    def test_a_common_value_is_not_followed(self):
        self.write("many", r"printf 'GET /7/%s HTTP/1.1\r\n\r\n' {1..40} > /dev/tcp/db/7777")
        self.system("bash many", "true")
        self.assertIn("`7` is too common to follow", piccolo("replay", "1", "--follow", "7").out)


if __name__ == "__main__":
    main()
