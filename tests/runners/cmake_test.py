"""piccolo_add_test."""

import re

from support import PLAIN, PROGRAMS, Case, main

CONFIGURE = ["cmake", "-B", "build"]
CTEST = ["ctest", "--test-dir", "build", "--verbose"]


class AddTest(Case):
    def configure(self, lines):
        self.project("enable_testing()\n" + lines)
        self.expect(0, CONFIGURE)

    def test_a_campaign(self):
        self.configure('piccolo_add_test(NAME "a b" COMMAND plain_runner SEEDS 12 OPTIONS --duration 20s\n'
                       "  PROPERTIES TIMEOUT 987)\n"
                       "piccolo_add_test(range COMMAND plain_runner SEEDS 3..7)")
        self.expect(8, CTEST, "failed `the count rises`", "--duration 20s", "987")
        self.expect(0, CTEST, "all 12 seeds passed", "all 5 seeds passed", FIXED="1", CI_NODE_TOTAL="2", CI_NODE_INDEX="1")

    def test_repro_files(self):
        (self.root / "my repros").mkdir()
        self.expect(0, [PLAIN, "shrink", "1", "--fault", "1s kill server, restart in 1s", "-o", "my repros/fixed.toml"])
        self.configure('piccolo_add_test(NAME r COMMAND plain_runner REPROS "my repros")')
        self.expect(8, CTEST, "r/fixed", "still fails")
        self.expect(0, CTEST, "out of 1", FIXED="1")
        text = (self.root / "my repros/fixed.toml").read_text(encoding="utf-8")
        text = text.replace("[repro]\n", '[repro]\nexpect = "breaks"\n')
        (self.root / "my repros/open.toml").write_text(text, encoding="utf-8")
        self.expect(0, ["cmake", "--build", "build"])
        self.expect(0, [*CTEST, "-R", "r/open"], "out of 1")
        self.expect(8, [*CTEST, "-R", "r/open"], "if the bug is fixed, remove that line", FIXED="1")

    def test_repro_files_of_a_test(self):
        self.configure("add_test(NAME all COMMAND gtest_runner --gtest_filter=Counter.Expect)")
        self.expect(8, CTEST, PICCOLO_OUT=str(self.root / "found"))
        self.configure("piccolo_add_test(r COMMAND gtest_runner --gtest_filter=Counter.Expect --piccolo-check 1 REPROS found)")
        self.expect(8, CTEST, "still fails `assertion`")
        self.expect(0, CTEST, "out of 1", FIXED="1")

    def test_a_test_program_does_not_run_its_tests_instead_of_the_command(self):
        (self.root / "repros").mkdir()
        (self.root / "repros/junk.toml").write_text("nonsense", encoding="utf-8")
        for what in ("SEEDS 5", "REPROS repros"):
            self.configure(f"piccolo_add_test(r COMMAND gtest_runner --gtest_filter=Counter.Expect {what})")
            self.expect(8, CTEST, "needs the filter of a test and `--piccolo-check 1`", FIXED="1")

    def test_an_ordinary_program_is_refused(self):
        (self.root / "main.c").write_text("int main(void) { return 0; }\n", encoding="utf-8")
        lines = ("enable_language(C)\nenable_testing()\npiccolo_add_test(NAME a COMMAND ordinary --verbose)\n"
                 "add_library(piccolo::sim INTERFACE IMPORTED)\nadd_library(helpers STATIC main.c)\n"
                 "add_executable(ordinary main.c)\ntarget_link_libraries(ordinary helpers m)\n")
        for old, new in (("", ""), ("--verbose", "--level 3"), ("ordinary", "my_piccolo_test")):
            self.project(lines.replace(old, new))
            self.expect(1, CONFIGURE, "` does not link piccolo::sim")
        for program in ("world", "--run /opt/world", "--run $<TARGET_FILE:ordinary>"):
            self.project(lines.replace("--verbose", program))  # it may be a launcher
            self.expect(0, CONFIGURE)
        self.project(lines + "target_link_libraries(helpers PRIVATE piccolo::sim)")
        self.expect(0, CONFIGURE)

    def test_wrong_arguments(self):
        (self.root / "empty").mkdir()
        for arguments, text in (("", "has no name"), ("NAME a", "nothing to test"), ("NAME a TARGET b", "unexpected `TARGET`"),
                                ("NAME a COMMAND b SEED 5", "unexpected `SEED`"), ("NAME a COMMAND b sim", "unexpected `sim`"),
                                ("NAME a COMMAND b SEEDS 0", "`0` is not valid"), ("a COMMAND b SEEDS", "SEEDS has no value"),
                                ("NAME a REPROS empty", "has no repro file"), ("NAME a REPROS none", "is not a directory"),
                                ("NAME a REPROS empty SEEDS 1", "omit SEEDS or REPROS"), ("a CONFIG none.toml", "is not a file"),
                                ("NAME a COMMAND b PROPERTIES TIMEOUT", "a value for each name")):
            with self.subTest(arguments):
                self.project(f"enable_testing()\npiccolo_add_test({arguments})")
                self.expect(1, CONFIGURE, text)
        self.project("piccolo_add_test(NAME a COMMAND b)")
        self.expect(1, CONFIGURE, "call enable_testing()")


class ExistingPrograms(Case):
    def test_a_piccolo_toml(self):
        (self.root / "sub").mkdir()
        config = '[node.db]\nrun = "sleep 1000"\n[client.c1]\nrun = "sh client.sh"\n'
        (self.root / "sub/piccolo.toml").write_text(config, encoding="utf-8")
        self.project("enable_testing()\npiccolo_add_test(NAME db CONFIG sub/piccolo.toml SEEDS 2 OPTIONS --faults none)")
        self.expect(0, CONFIGURE)
        for code, line, text in ((0, "true", "all 2 seeds passed"), (8, "echo '@fail stale: read 1'", "failed `stale`")):
            (self.root / "sub/client.sh").write_text(line, encoding="utf-8")
            self.expect(code, CTEST, text)

    def test_junit_of_a_crash_test(self):
        def names(code, check):
            self.expect(code, [PROGRAMS / "piccolo-run", "crash-test", "--junit", "junit.xml", "--check", check,
                               "--", "sh", "-c", "echo a >f"])
            text = (self.root / "junit.xml").read_text(encoding="utf-8")
            self.assertIn(f'failures="{code}"', text)
            return re.findall(r'name="(.*?)"', text)

        self.assertEqual(names(0, "true"), names(1, "test ! -e f || grep -q a f"))


if __name__ == "__main__":
    main()
