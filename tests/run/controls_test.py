"""Each check proves that it can fail, a correct one gets no warning, and the summary says what was left out."""

from support import main
from workspace import RunTest

REDIS = '[node.db]\nrun = "redis-server --protected-mode no"\nready = "redis-cli -e PING"\n'
IDLE = '[node.db]\nrun = "sleep 1000"\n'
DB = "redis-cli -e -h db"
PAYER = f"while sleep 0.3; do {DB} RPUSH ledger p$((n += 1)) >/dev/null && echo @reached paid; done"
LEDGER = f"all=$({DB} LRANGE ledger 0 -1) || exit 1; "


def client(command, *keys, name="c"):
    return "\n".join([f"[client.{name}]", f"run = '''{command} '''", *keys, ""])


class ControlsTest(RunTest):
    def campaign(self, code, sections, *expected, more=("--strict",), **top):
        keys = "".join(f"{key} = '''{text} '''\n" for key, text in top.items())
        self.write("piccolo.toml", f'duration = "3s"\nrecovery_timeout = "4s"\n{keys}{sections}[link]\nlatency = "100us"\n')
        words = ["--jobs", "1", "--check", "none", "--shard", "none"]
        words += [] if "--seeds" in more else ["--seeds", "1..1"]
        calm = [] if "--faults" in more else ["--faults", "none"]
        return self.expect(code, [*words, *calm, *more], *expected)

    def is_sound(self, sections, **top):
        self.assertNotIn("warning", self.campaign(0, sections, **top))


class Once(ControlsTest):
    def test_a_final_that_does_not_list_the_values_is_named(self):
        for final, text in (
                (LEDGER + 'echo "@once paid $all"', "only ever sees 1 value: `p1`; `final` then prints `p2` on a line without"),
                (LEDGER + "echo @once paid $(echo $all | tr ' ' ,)", "which joins 9 values of the clients"),
                (f"echo @once paid $({DB} LLEN ledger)", "or `3` after a shorter workload"),
                (f"echo @once paid $({DB} LRANGE ledger 0 1)", "2 values: `p1`, `p2`, although the clients keep sending"),
                (f"echo @once paid $({DB} -p 1 LRANGE ledger 0 -1 2>&1)", "without the workload: `Could`, `not`, `connect`, …"),
                (LEDGER + "echo @once paid all", "without the workload: `all`")):
            with self.subTest(final):
                self.campaign(6, REDIS + client(PAYER), "FAILED: `@once paid` ", text, final=final)
        self.campaign(0, REDIS + client(PAYER), "warning: `@once paid` sees the same", final=final, more=())

    def test_few_or_constant_values_can_be_right(self):
        members = f"echo @once paid $({DB} SMEMBERS s); echo done"
        again = f"while sleep 0.3; do {DB} SADD s p1 && {DB} GET k$((n += 1)) && echo @reached paid; done"
        for command, top in (
                (PAYER, {"final": LEDGER + "echo @once paid $all"}),
                (PAYER, {"final": f"echo @once paid $({DB} LRANGE ledger -2 -1)"}),
                (again, {"final": members}),
                (f"{DB} SADD s p1; {DB} SADD s p2; {DB} SREM s p2; echo @reached paid; sleep 1000", {"final": members}),
                (f"{DB} PING; sleep 1", {"setup": f"{DB} SADD s a b c", "final": members})):
            with self.subTest(command=command, top=top):
                self.is_sound(REDIS + client(command), **top)


class DataLoss(ControlsTest):
    NOTE = "note: no check failed in 3 control runs in which all nodes lost their data"
    TEN = ("--seeds", "1..10", "--strict")

    def test_a_check_that_notices_is_marked(self):
        report = "echo @agree id $n $(date +%s%N) | sed p"
        counter = client(f"while sleep 0.3; do n=$({DB} INCR n) && {report}; done")
        out = self.campaign(0, REDIS + counter, "; it fails if the data is destroyed", more=self.TEN)
        self.assertNotIn("control", out)

    def test_other_tests_get_a_note_that_can_be_replayed(self):
        blind = REDIS + client(f"while sleep 0.3; do n=$({DB} PING) && echo @agree reply to $n; done")
        self.campaign(0, blind, self.NOTE, " replay 1 --control data-loss ", more=self.TEN)
        self.expect(0, ["replay", "1", "--control", "data-loss", "--faults", "none"], "control: all nodes restart")
        self.expect(2, ["replay", "1", "--control", "dataloss"], "--control: `dataloss` is not valid")

    def test_a_server_without_so_reuseaddr_starts_again(self):
        self.write("server.pl", 'use IO::Socket::INET; my $s = IO::Socket::INET->new(LocalPort => 80, Listen => 9) or die;\n'
                   'while (my $c = $s->accept) { print $c "ok\\n"; close $c }\n')
        ask = "perl -MIO::Socket::INET -e 'print readline(IO::Socket::INET->new(q(db:80)) || die)'"
        sections = '[node.db]\nrun = "perl server.pl"\n' + client(f"while sleep 1; do {ask} && echo @acked w 1; done")
        self.campaign(6, sections, "`@acked w` still passes", final=f"{ask} && echo @has w 1")

    def test_a_plain_test_suite_gets_none(self):
        suite = REDIS + client(f"{DB} PING", "must_succeed = true")
        self.assertNotIn("control", self.campaign(0, suite, more=self.TEN))


class Same(ControlsTest):
    TWICE = "for replica in 1 2; do %s; done"

    def test_a_constant_is_named(self):
        for read in (f"$({DB} -p 1 LRANGE ledger 0 -1 | wc -c)", f"$({DB} LLEN other)", "0"):
            with self.subTest(read):
                self.campaign(6, REDIS + client(PAYER), "`@same r` sees the same in a control run without the workload: `0`",
                              final=self.TWICE % f"echo @same r {read}")

    def test_also_if_final_needs_the_setup(self):
        self.campaign(6, REDIS + client(PAYER), "`@same r` sees the same", setup=f"{DB} SET schema 1",
                      final=f"{DB} GET schema | grep 1 || exit 1; " + self.TWICE % f"echo @same r $({DB} LLEN other)")

    def test_data_of_the_clients_or_the_setup_and_declared_constants_are_right(self):
        self.is_sound(REDIS + client(PAYER), final=self.TWICE % f"echo @same r $({DB} LLEN ledger)")
        self.is_sound(REDIS + client(PAYER), setup=f"{DB} SET total 100", final=self.TWICE % f"echo @same r x$({DB} GET total)")
        self.is_sound(REDIS + client(PAYER), setup="echo @same debts 0", final=f"echo @same debts $({DB} LLEN debts)")


class OfClients(ControlsTest):
    def test_values_must_come_from_a_node(self):
        for check, own, read in (("@rises n", "$((n += 1))", "INCR n"), ("@once n", "$((n += 1))", "INCR n"),
                                 ("@same n", "0", "LLEN debts")):
            with self.subTest(check):
                self.campaign(6, REDIS + client(f"while sleep 0.3; do {DB} {read}; echo {check} {own}; done"),
                              f"`{check}` still passes in a control run in which no connection succeeds, and sees `")
                self.is_sound(REDIS + client(f"while sleep 0.3; do v=$({DB} {read}) && echo {check} $v; done"))

    def test_also_if_each_seed_has_other_values(self):
        own = f"while sleep 0.3; do {DB} PING; echo @once n $(od -An -N8 -tx8 /dev/urandom); done"
        self.campaign(6, REDIS + client(own), "`@once n` still passes in a control run", more=("--strict", "--seeds", "1..2"))

    def test_a_client_without_a_server_needs_none(self):
        self.is_sound('[node.db]\nrun = "sleep 1; echo > f; sleep 1000"\n'
                      + client("while sleep 0.3; do echo @rises n $((n += 1)); done"))

    def test_a_lock_must_be_contended_held_and_granted(self):
        loop = "sleep 0.$((PICCOLO_INDEX * 2)); while sleep 0.4; do %s echo @enter %s; %s echo @leave %s; " + DB + " DEL l; done"
        take = f'[ "$({DB} SET l 1 NX)" = OK ] || continue;'
        for parts, text in (((take, "l$PICCOLO_HOST", "sleep 0.01;", "l$PICCOLO_HOST"), "no NAME was entered by two clients"),
                            ((take, "l", "", "l"), "each `@leave` came at the same instant"),
                            ((f"{DB} SET l 1 NX;", "l", "sleep 0.01;", "l"), "no connection succeeds, and sees `c1`, `c2`")):
            with self.subTest(text):
                self.campaign(6, REDIS + client(loop % parts, "count = 2"), text)
        self.is_sound(REDIS + client(loop % (take, "l", "sleep 0.01;", "l"), "count = 2"))

    def test_a_request_lies_between_begin_and_end(self):
        self.campaign(6, REDIS + client(f"echo @begin r 1; echo @end r 1; {DB} PING"), "each `@end` came at the same instant")
        self.is_sound(REDIS + client(f"echo @begin r 1; {DB} PING; echo @end r 1"))

    def test_transactions_must_read_their_appends_from_a_node(self):
        loop = (f"while sleep 0.2; do v=$$-$((n += 1)); echo @call 1 txn append x $v; {DB} RPUSH x $v || continue; "
                "echo @return 1; own=$own${own:+,}$v; echo @call 1 txn read x; "
                "l=$(%s) && echo @return 1 [$(echo $l | tr ' ' ,)]; done")
        self.campaign(6, REDIS + client(loop % f"{DB} LRANGE y 0 -1"), "each read returned `[]`")
        self.campaign(6, REDIS + client(loop % "echo $own"), "`@call txn` still passes in a control run that destroys")
        self.campaign(0, REDIS + client(loop % f"{DB} LRANGE x 0 -1"), "it fails if the data is destroyed")


class Counts(ControlsTest):
    def test_a_check_that_fails_at_the_timeout_was_evaluated(self):
        self.campaign(1, "has_waits = true\n" + IDLE + client("echo @acked s 1; echo @acked s 2; sleep 1000"),
                      "`@acked s`: evaluated 2 times", final="echo @has s 1")
        self.campaign(1, IDLE, "`@same s`: evaluated 1 time", final="echo @same s 1; echo @same s 2")
        self.campaign(3, IDLE + client("echo @begin r 1; sleep 1000"), "`@begin r`: evaluated 1 time")


class FaultsThatAreLeftOut(ControlsTest):
    def log(self, fault, *sections):
        self.write("piccolo.toml", IDLE + "".join(sections))
        return self.expect(0, ["replay", "1", "--duration", "3s", "--fault", fault])

    def test_only_pauses_of_clients_that_share_a_name_are_off(self):
        pause = "1s pause any-client for 1s"
        own = client("echo @rises n$PICCOLO_HOST 1; sleep 99", "count = 2")
        shared = client("sleep 0.$PICCOLO_INDEX; echo @rises n $PICCOLO_INDEX; sleep 99", "count = 2")
        late = client("sleep $((PICCOLO_INDEX * 2 - 2)); echo @rises n $PICCOLO_INDEX; sleep 99", "count = 2")
        self.assertIn("fault: pause c", self.log(pause, own))
        for clients in (shared, late):
            self.assertIn("a check depends on their timing", self.log(pause, clients))
        self.assertIn("fault: pause load", self.log(pause, shared, client("sleep 99", name="load")))
        self.assertIn("fault: step the wall clock of c", self.log("1s step the wall clock of any-client by 1s", shared))

    def test_the_summary_says_so(self):
        holders = client("sleep 0.$PICCOLO_INDEX; echo @enter l; sleep 0.01; echo @leave l; sleep 99", "count = 2")
        note = "note: random faults do not pause the client c, because its `@enter`"
        self.campaign(0, IDLE + holders, note, more=("--faults", "all"))
        self.assertNotIn("note", self.campaign(0, IDLE + holders, more=("--faults", "all,-pause")))

    def test_only_a_kind_that_was_named_must_have_an_effect(self):
        service = REDIS + "trusted = true\n" + client(PAYER)
        self.assertNotIn("no effect", self.campaign(0, service, more=("--faults", "all", "--strict")))
        self.campaign(6, service, "FAILED: damage had no effect", more=("--faults", "all,damage", "--strict"))
        self.campaign(6, service, "FAILED: disk-error had no effect", more=("--faults", "disk-error"))

    def test_no_fault_loses_the_data_of_a_trusted_node(self):
        trusted = '[node.t]\nrun = "sleep 1000"\ntrusted = true\n'
        for fault, sections in (("name t leads to db for 1s", trusted), ("name db leads to t for 1s", trusted),
                                ("upgrade t, restart in 1s", trusted + 'upgrade = "sleep 999"\n'),
                                ("kill db, restart in 1s", "stateless = true\n" + trusted + 'on = "db"\n')):
            with self.subTest(fault):
                self.assertIn("because the target is `trusted`", self.log("1s " + fault, sections))
        self.assertIn("fault: name t is unknown", self.log("1s name t is unknown for 1s", trusted))
        self.assertIn("fault: kill db", self.log("1s kill db, restart in 1s", trusted + 'on = "db"\n'))


class UnknownNames(ControlsTest):
    def test_they_are_listed_until_they_have_a_stand_in(self):
        caller = client(f"redis-cli -h db.pay.example PING; redis-cli -h api.pay.example PING; sleep 1; {DB} PING")
        self.campaign(0, REDIS + caller, "note: c looked up `api.pay.example`, which is not in the simulation",
                      '`aliases = ["api.pay.example"]`')
        self.assertNotIn("note", self.campaign(0, REDIS + 'aliases = ["api.pay.example", "db.pay.example"]\n' + caller))

    def test_routine_lookups_are_not(self):
        routine = f"getent hosts c.localdomain x.invalid; export LOCALDOMAIN=corp.example; getent hosts pay.example; {DB} PING"
        output = self.campaign(0, REDIS + client(routine), "looked up `pay.example`")
        self.assertEqual(output.count("looked up"), 1, output)


if __name__ == "__main__":
    main()
