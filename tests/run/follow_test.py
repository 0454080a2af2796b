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

    def test_a_lost_write_is_told_wherever_its_failure_is(self):
        self.system(PAY.format("pay"), HAS, POWER_LOSS)
        steps = ["shop -> db: GET /pay/order-4711 [Authorization: ***]", "db: writes it to `ledger` (not synced)",
                 "db -> shop: 200 OK paid", "shop: @acked paid order-4711", "fault: " + POWER_LOSS[3:],
                 "db: loses it from `ledger`"]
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
        self.assertEqual(self.path_in(self.expect(1, ONE))[-2:], ["fault: recreate db, back in 1s", "db: loses it from `ledger`"])

    def test_a_retry_is_told_with_the_fault_before_it(self):
        for final in ("echo @once paid $(curl -fsS db:7777/)", "echo @fail twice: $(curl -fsS db:7777/ | uniq -d), again"):
            self.system(PAY.format("sync"), final, "500ms " + RESET, "5s pause db for 10ms")
            steps = self.path_in(self.expect(1, ONE))
            self.assertEqual(steps[1:4], ["db: writes it to `ledger` (synced at T)", f"fault: {RESET} (between shop and db)",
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
        self.system("curl -s db:7777/pay/$(echo order-4711 | base64); echo; echo @acked paid order-4711", HAS)
        self.expect(1, ONE, "| cannot see `order-4711` in any message or file: it may be encoded or encrypted")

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
