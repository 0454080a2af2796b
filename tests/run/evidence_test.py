"""The report of a failure shows the fault and the loss that decided it, in words that people can read."""

import json
import re
from pathlib import Path

from support import main
from workspace import RunTest

ONE = ["--seeds", "1..1", "--check", "none", "--shard", "none"]
POWER_LOSS = "power off db, back in 100ms, losing unsynced pages"


class EvidenceTest(RunTest):
    def report(self, code, node, faults, *words, ready="true"):
        self.write("piccolo.toml", f'duration = "3s"\nrecovery_timeout = "5s"\n[node.db]\nrun = """\n{node}\n"""\n'
                   f'ready = "{ready}"\n[client.c]\nrun = "sleep 1; echo @reached idle"\n')
        return self.expect(code, [*ONE, *(f"--fault={each}" for each in faults), *words])


class Faults(EvidenceTest):
    def test_they_are_those_before_the_first_exit_with_the_quoted_error(self):
        node = """[ ! -e state ] || grep -q valid state || { echo "error: $$ has a corrupt state"; echo bye; exit 1; }
            while echo valid > state && sync state; do sleep 0.3; done
            echo "error: cannot save the state"; echo bye; exit 1"""
        output = self.report(3, node, ["1s fail syncs on db for 400ms", f"1.5s {POWER_LOSS}"], ready="grep -q valid state")
        self.assertRegex(output, r"failed `db keeps running`.*corrupt state")
        self.assertNotIn("tasks", output)
        self.assertRegex(output, r"faults before db began to fail, at 1\.6\d+ s:\n.*fail syncs on db.*\n.*power off db")

    def test_errors_that_differ_only_in_a_number_are_told_apart(self):
        node = """[ ! -e state ] || grep -q valid state || { echo "error: errno 74"; exit 1; }
            while echo valid > state && sync state; do sleep 0.3; done; echo "error: errno 5"; exit 1"""
        output = self.report(3, node, ["1s fail syncs on db for 400ms", f"1.5s {POWER_LOSS}"], ready="grep -q valid state")
        self.assertIn("fault: power off db", output)

    def test_all_faults_of_one_moment_are_shown(self):
        self.write("piccolo.toml", '[node.n]\ncount = 12\nrun = "sleep 1000"\n'
                   '[client.c]\nrun = "sleep 2.5; echo @fail late: x"\n')
        faults = [f"{number}00ms pause n1 for 50ms" for number in range(1, 4)] + ["2s kill all, restart in 100ms"]
        output = self.expect(1, [*ONE, "--duration", "3s", *(f"--fault={each}" for each in faults)])
        self.assertEqual(len(set(re.findall(r"fault: kill (n\d+)", output))), 12)


class Losses(EvidenceTest):
    FILES = "access.log index.old a/000001 b/000001 b/index"

    def losses(self, error, *words, faults=(), work=":"):
        node = f"""[ ! -e b ] || {{ echo "{error}"; exit 1; }}
            mkdir a b; for file in {self.FILES}; do echo old > $file; done; sync
            for file in {self.FILES}; do echo new 1<> $file; done; {work}; sleep 1000"""
        output = self.report(3, node, [*faults, f"1s {POWER_LOSS}"], *words)
        return re.findall(r"page 0 of `(.*)` kept its old content(.*)", output)

    def test_those_in_the_files_that_the_error_names_are_shown(self):
        for error, files in (("error: /srv/b/000001: bad magic", ["b/000001"]), ("error: the index is corrupt.", ["b/index"]),
                             ("error: b/index and a/000001 differ", ["a/000001", "b/index"])):
            with self.subTest(error):
                losses = self.losses(error)
                self.assertEqual([name for name, _ in losses], files)
                self.assertEqual(losses[-1][1], f", and {5 - len(files)} more")

    def test_otherwise_the_first_is_shown_and_has_its_number_with_verbose(self):
        self.assertEqual(self.losses("error: 000001 log records"), [("access.log", ", and 4 more")])
        self.assertRegex(self.losses("error: no", "--verbose")[0][1], r"^ \(#\d+\), and 4 more$")

    def test_those_in_a_file_whose_sync_has_failed_are_shown(self):
        losses = self.losses("error: no", faults=["400ms fail syncs on db for 200ms"], work="sleep 0.5; sync b/000001")
        self.assertEqual(losses, [("b/000001", " after a failed sync, and 4 more")])
        # The mark belongs to the file, and not to a name that ends in the same way.
        losses = self.losses("error: no", faults=["400ms fail syncs on db for 200ms"],
                             work="echo > index; sleep 0.5; sync b/index; mv b/index a/moved; sleep 0.2; sync . a b")
        self.assertEqual([name for name, remark in losses if "failed sync" in remark], ["a/moved"])

    def test_the_message_counts_more_than_other_output(self):
        losses = self.losses('loading access.log index.old a/000001 b/000001"; echo "error: b/index is corrupt')
        self.assertEqual([name for name, _ in losses][:2], ["b/index", "a/000001"])

    def test_a_lost_name_can_be_a_number(self):
        node = """[ ! -e wal ] || { echo "error: wal/000002: no such file"; exit 1; }
            mkdir wal; sync; touch wal/000001 wal/000002 wal/000003; sleep 1000"""
        output = self.report(3, node, ["1s power off db, back in 100ms, losing unsynced data"])
        self.assertRegex(output, r"the name `000002` was rolled back, and \d more")


class ReadableLines(EvidenceTest):
    EXACT = "kill db, restart in 245.591325ms 1.500001ms after its next start"
    READABLE = "kill db, restart in 246ms; triggered 1.5ms after its next start"
    NODE = "echo >> starts; sync; [ $(wc -l < starts) != 3 ] || kill -SEGV $$; sleep 1000"
    FAULTS = ["500ms kill db, restart in 1ms", f"500.5ms {EXACT}"]

    def test_people_get_rounded_times_and_programs_the_exact_line(self):
        self.assertIn(f"fault: {self.READABLE}\n", self.report(1, self.NODE, self.FAULTS, "--jsonl", "log.jsonl"))
        failure = json.loads(Path("log.jsonl").read_text().splitlines()[1])
        for key in ("detail", "explanation"):
            self.assertIn(f"fault: {self.EXACT}", failure[key])
        self.expect(1, ["merge", "log.jsonl"], self.READABLE)
        self.expect(1, ["merge", "log.jsonl", "--verbose"], self.EXACT)
        replay = ["replay", "1", *(f"--fault={each}" for each in self.FAULTS)]
        self.assertNotIn("245.591325ms", self.expect(1, replay, f"*     fault: {self.READABLE}\n").split("  replay: ")[0])
        self.expect(1, [*replay, "--verbose"], f"*     fault: {self.EXACT}\n")


class Summary(EvidenceTest):
    def test_without_faults_it_blames_none_and_counts_the_operations(self):
        self.write("piccolo.toml", 'duration = "1s"\nfinal = "echo @has set 1 2 3"\n'
                   '[node.db]\nrun = "sleep 0.3; touch up; sleep 99"\n'
                   'ready = "test -e up"\n[client.c]\nrun = "for n in 1 2 3; do echo @acked set $n; done; sleep 99"\n')
        output = self.expect(0, ["--seeds", "1..2", "--shard", "none", "--faults", "none"],
                             "operations in an average seed: 3, of which 0 during the faults")
        self.assertRegex(output, r"attempts of `db-ready`: \d+ passed, \d+ disturbed\n")


if __name__ == "__main__":
    main()
