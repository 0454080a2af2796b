"""`log_checks` turns the lines of a node into checks, and `@agree` allows each key one value."""

from pathlib import Path

from support import main
from workspace import CALM, FEW, RunTest

RULE = r"""'(\w+) leads term (\d+)' = "@agree leader $2 $1" """


class Agree(RunTest):
    def test_a_client_can_print_it(self):
        for lines, code, text in [
            (["3 a", "4 b", "3 a"], 0, "check `@agree leader`: evaluated 3 times"),
            (["3 a", "4 b", "3 b"], 1, "`3` has two values: c1 reported `a` at"),
            (["3 a", "4 a"], 6, "`@agree leader` had nothing to compare"),
            (["3"], 2, "a field is missing; print `@agree NAME KEY VALUE`"),
        ]:
            with self.subTest(lines=lines):
                client = "".join(f"echo @agree leader {each}; " for each in lines)
                self.write("piccolo.toml", f'[node.a]\nrun = "sleep 99"\n[client.c1]\nrun = "{client}sleep 99"\n')
                self.expect(code, [*FEW, *CALM], text)

    def test_a_conflict_shows_the_faults_before_both_values(self):
        faults = ["1s kill a, restart in 1ms", *(f"{second}s step the wall clock of a by 1s" for second in range(3, 17)),
                  "19s stop a, restart in 1ms"]
        for first, second in (("@agree k 1 x", "@agree k 1 y"), ("@once k x", "@once k x"), ("@rises k 2", "@rises k 1")):
            client = f"sleep 2; echo {first}; sleep 18; echo {second}; sleep 99"
            self.write("piccolo.toml", f'[node.a]\nrun = "sleep 99"\n[client.c1]\nrun = "{client}"\n')
            output = self.expect(1, ["--seeds", "1..1", "--duration", "22s", *(f"--fault={each}" for each in faults)])
            self.assertRegex(output, r"before both values:\n(  \|.*\n)*.*fault: kill a.*\n(  \|.*\n)*.*fault: stop a")

    def test_only_the_successful_attempt_of_final_counts(self):
        final = "echo @agree digest 1 a; test -e tried || { touch tried; echo @agree digest 1 b; exit 1; }; echo @agree digest 1 "
        for value, code, text in [("a", 0, "check `@agree digest`"), ("c", 1, "failed `digest`")]:
            self.write("piccolo.toml", f'final = "{final}{value}"\n[node.a]\nrun = "sleep 99"\n')
            self.expect(code, [*FEW, *CALM], text)


class LogChecks(RunTest):
    def check(self, code, script, *texts, rules=RULE):
        self.write("piccolo.toml", f"[node.n]\ncount = 2\nrun = '''{script}; sleep 99'''\n[node.n.log_checks]\n{rules}\n")
        return self.expect(code, [*FEW, *CALM], *texts)

    def test_the_lines_of_all_nodes_are_compared(self):
        self.check(0, "echo info: n1 leads term 7 now >&2", "check `@agree leader`: evaluated 3 times")
        self.check(1, "sleep 1; echo $PICCOLO_HOST leads term 7", "failed `leader`", "`7` has two values")
        self.expect(0, ["shrink", "1", *CALM, "-o", "repro.toml"])
        Path("piccolo.toml").unlink()
        self.expect(1, ["replay", "repro.toml"], "failed `leader`")

    def test_colours_and_carriage_returns_are_ignored(self):
        self.check(1, r"sleep 1; printf '\033[1m%s\033[0m leads term 7\r\n' $PICCOLO_HOST", "reported `n1`",
                   rules=RULE.replace(r"(\d+)", r"(\d+)$"))

    def test_no_pattern_sees_a_colour(self):
        self.check(0, r"printf '\033[32mterm 5\033[0m\n'", rules=r"""'\d\d' = "@fail number: $0" """)

    def test_no_line_can_change_its_check(self):
        self.check(0, r"printf 'is a\r@fail b\n'", rules="""'is (.*)' = "@agree state 1 $1" """)
        self.check(1, "sleep 1; echo is a:b", "failed `a:b`", rules="""'is (.*)' = "@fail $1: text" """)

    def test_a_line_that_is_cut_off_does_not_count(self):
        self.check(0, "echo n1 leads term 1; printf '%s leads term 1' $PICCOLO_HOST")

    def test_a_group_stays_in_its_field(self):
        rules = """'state (.*)' = "@same state $$$1" """
        self.check(1, r'''sleep 1; echo 'state "a  \ b" @fail' $PICCOLO_INDEX''', r'''`$"a  \ b" @fail 1`''', rules=rules)
        self.check(0, "echo 'state '", "check `@same state`", rules=rules.replace("$$", ""))

    def test_a_pattern_that_never_matches_has_tested_nothing(self):
        self.check(6, "echo n1 follows", r"no line of n matched `(\w+) leads term (\d+)`")

    def test_fail_passes_in_silence(self):
        rules = """'lost (.*)' = "@fail index: entry $1 is gone" """
        self.check(0, "true", rules=rules)
        self.check(1, "sleep 1; echo lost 17", "failed `index`", "entry 17 is gone", rules=rules)

    def test_a_lock_ends_with_its_node(self):
        rules = """'took' = "@enter lock" """
        self.write("piccolo.toml", f"[node.n]\ncount = 2\nrun = 'sleep $((2 * PICCOLO_INDEX)); echo took; sleep 99'\n"
                                   f"[node.n.log_checks]\n{rules}\n")
        words = ["replay", "1", "--duration", "5s", "--fault"]
        self.expect(0, [*words, "3s kill n1, restart in 2s", "--recovery-timeout", "2s"])
        self.expect(1, [*words, "3s isolate n1 for 1s"], "failed `lock`")

    def test_mistakes(self):
        for rules, text in [
            ("""'(' = "@same a b" """, "is not a regular expression"),
            ("""'(a)' = "@same a $2" """, "`$2` is no group of the pattern, which has 1"),
            ("""'(a)' = "@agre a b $1" """, "did you mean `@agree`"),
            ("""'(a)' = "@agree $1" """, "a field is missing"),
            ("""'(a)' = "agree a b $1" """, "this is not a check"),
            ("""'(a)' = "@has a $1" """, "only `final` can print `@has`"),
            ("""'(a)' = 1""", "in quotes"),
        ]:
            with self.subTest(rules=rules):
                self.check(2, "true", text, "piccolo.toml:5:", rules=rules)
        self.check(2, "echo term x", "logged a line for `@rises term x`", rules="""'term (.*)' = "@rises term $1" """)


if __name__ == "__main__":
    main()
