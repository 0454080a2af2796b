"""The command `debug`, with gdb in batch mode: for existing programs, and for worlds in C++."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import support
from support import main, piccolo
from workspace import CALM, RunTest

PROGRAMS = Path(os.environ["PROGRAMS"])
SERVER = PROGRAMS / "debug_server"
SERVER_WITHOUT_PIE = PROGRAMS / "debug_server_without_pie"
# An object file from ccache names the sources of the clone in which it was compiled, which may be gone.
SOURCES = Path(__file__).resolve().parent
# On a processor with AMX, gdb 13 fails after it has called a function. The last setting shows that on any processor.
BATCH = ["--", "-nx", "-batch", "-iex", "set debuginfod enabled off", "-iex", "set may-call-functions off", "-d", str(SOURCES)]
# Sends its first argument to each of the hosts after it.
CLIENT = """#!/bin/bash
amount=$1; shift; sleep 0.25
for host; do exec 3<>/dev/tcp/$host/7000 || exit; sleep 0.1; echo $amount >&3; read -r total <&3; echo "$host has $total"; done
"""


def place(comment, name="debug_server.cpp"):
    lines = (SOURCES / name).read_text().split("\n")
    return f"{name}:{next(number for number, line in enumerate(lines, 1) if line.endswith('// ' + comment))}"


PLACES = {comment: place(comment) for comment in
          ("adds", "crashes", "reads", "has read", "answers", "ticks", "listens", "accepts")}
IN_WORLD = {comment: place(comment, "debug_world.cpp") for comment in ("sleeps", "counts", "fails", "crashes")}


def values(output):
    """What `print` has shown."""
    return [re.sub(r"^0x\w+ ", "", each) for each in re.findall(r"(?m)^\$\d+ = (.*)$", output)]


def trace_hash(output):
    return re.search(r"(?m)^trace hash: (\w+)$", output)[1]


class DebugTest(RunTest):
    def setUp(self):
        if shutil.which("gdb") is None:
            self.skipTest("no gdb")
        super().setUp()
        self.write("client", CLIENT)

    def output_of(self, words, program=None):
        done = subprocess.run([program or support.PICCOLO, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=support.PATIENCE, check=False)
        return done.stdout

    def debug(self, words, *commands, program=None):
        output = self.output_of(["debug", *words, *BATCH, *(word for each in commands for word in ("-ex", each))], program)
        for noise in ("Python Exception", "Traceback", "SIGSYS", "SIGILL", "SIGTRAP", "Cannot insert", "Error in re-setting"):
            self.assertNotIn(noise, output, output)
        return output

    def assert_same_run(self, words, output, program=None):
        self.assertEqual(trace_hash(output), trace_hash(self.output_of(["replay", *words], program)))


class Breakpoints(DebugTest):
    def test_it_stops_on_a_line_of_an_unchanged_server(self):
        world = ["1", "--node", f"a={SERVER} left", "--client", "./client 5 a", *CALM]
        output = self.debug([*world, "--break", PLACES["adds"]],
                            "backtrace", "print amount", "continue", "print total", "delete", "continue")
        self.assertRegex(output, rf"#0 .*add \(amount=5\) at \S*{PLACES['adds']}\n#1 .*serve .*\n#2 .*main ")
        self.assertRegex(output, r"\[a: debug_server, pid \d+, at 0\.\d+ s\]")
        self.assertEqual(values(output), ["5", "5"])
        self.assert_same_run(world, output)

    def test_one_typed_before_the_program_is_loaded_works_after_each_restart(self):
        world = ["1", "--node", f"a={SERVER} left", "--duration", "3s",
                 "--fault", "1s kill a, restart in 100ms", "--fault", "2s kill a, restart in 100ms"]
        output = self.debug([*world, "--at", "0s"], f"break {PLACES['listens']}", *["continue", "print (int) $_time()"] * 3,
                            "continue")
        self.assertEqual(values(output), ["0", "1", "2"], output)
        self.assert_same_run(world, output)

    def test_run_begins_again_with_the_breakpoints(self):
        output = self.debug(["1", "--node", f"a={SERVER} left", "--client", "./client 5 a", *CALM],
                            f"break {PLACES['adds']}", "run", "continue", "print total", "run", "print total")
        self.assertEqual(values(output), ["5", "0"], output)

    def test_each_node_and_each_forked_process_has_its_own_variables(self):
        for server in (SERVER, SERVER_WITHOUT_PIE):
            with self.subTest(server):
                world = ["1", "--node", f"a={server} left", "--node", f"b={server} right fork",
                         "--client", "./client 5 a b", *CALM]
                output = self.debug([*world, "--break", PLACES["adds"]],
                                    *["print label", "print total", "continue"] * 3, "delete", "continue")
                self.assertEqual(values(output), ['"left"', "0", '"right"', "100", '"left"', "5"], output)
                self.assert_same_run(world, output)

    def test_a_condition_sees_the_node_and_its_global_variables(self):
        world = ["1", "--node", f"a={SERVER} left", "--node", f"b={SERVER} right fork", "--client", "./client 5 a b", *CALM]
        for condition in ("total == 100", '$_node("b")'):
            with self.subTest(condition):
                output = self.debug([*world, "--break", f"{PLACES['adds']} if {condition}"],
                                    "print label", "continue", "print label")
                self.assertEqual(values(output), ['"right"'] * 2, output)

    def test_next_stays_in_the_process_while_others_run(self):
        for server in (SERVER, SERVER_WITHOUT_PIE):
            with self.subTest(server):
                world = ["1", "--node", f"a={server} left fork", "--node", f"b={server} right fork",
                         "--client", "./client 5 a", "--client", "./client 6 a", "--client", "./client 7 b", *CALM]
                output = self.debug([*world, "--break", PLACES["reads"]], "delete", "piccolo", "next", "piccolo", "step",
                                    "frame", "finish", "continue")
                first, second = re.findall(r"(?m)^\[(.*), at ([\d.]+) s\]$", output)[1:3]
                self.assertEqual(first[0], second[0], output)
                self.assertLess(float(first[1]), float(second[1]), output)
                self.assertIn("// has read", output)
                self.assert_same_run(world, output)

    def test_names_do_not_refer_to_the_simulator(self):
        output = self.debug(["1", "--node", f"a={SERVER} left", *CALM, "--break", "main"], "print count")
        self.assertEqual(values(output), ["2"], output)

    def test_one_that_matches_nothing_is_reported(self):
        output = self.debug(["1", "--node", f"a={SERVER} left", *CALM, "--break", "other.c:12"])
        self.assertIn("Breakpoint 1 (other.c:12) matched no code", output)


class Failures(DebugTest):
    def test_a_crash_stops_in_the_faulting_frame(self):
        world = ["1", "--node", f"a={SERVER} left", "--client", "./client 13 a", *CALM]
        output = self.debug(world, "backtrace", "print amount", "continue")
        self.assertRegex(output, r"Stopped at 0\.\d+ s: .*crashed with SIGSEGV")
        self.assertRegex(output, rf"#0 .*add \(amount=13\) at \S*{PLACES['crashes']}\n#1 .*serve ")
        self.assertEqual(values(output), ["13"])
        self.assert_same_run(world, output)

    def test_the_programs_can_come_from_piccolo_toml(self):
        self.write("piccolo.toml", f"""final = "./client 13 a"
            [node.a]
            init = "echo ready > made"
            run = "'{SERVER}' left"
            ready = "test -e made"
            """)
        output = self.debug(["1", *CALM], "print amount", "continue")
        self.assertRegex(output, r"Stopped at 3\.\d+ s: .*crashed with SIGSEGV")
        self.assertEqual(values(output), ["13"])
        self.assert_same_run(["1", *CALM], output)

    def test_a_repro_file_stops_at_the_line_of_the_client(self):
        self.write("judge", "#!/bin/bash\nsleep 1; echo '@fail wrong: so it is'\n")
        self.expect(0, ["shrink", "1", "--node", f"a={SERVER} left", "--client", "./judge", *CALM, "-o", "repro.toml"])
        output = self.debug(["repro.toml"], "piccolo threads backtrace", "continue")
        self.assertRegex(output, r"Stopped at 1\.\d+ s: `wrong` failed: c1: so it is\n\[c1: ")
        self.assertIn(PLACES["accepts"], output)
        self.assert_same_run(["repro.toml"], output)


class Moments(DebugTest):
    def test_each_thread_has_its_stack_and_variables(self):
        world = ["1", "--node", f"a={SERVER} left", "--client", "./client 5 a", *CALM]
        output = self.debug([*world, "--at", "2.5s"], "piccolo threads", "piccolo thread 1", "frame function main",
                            "print forks", "piccolo thread 2", "frame apply all -q -s print ticks", "next", "continue")
        self.assertIn("Stopped at 2.500000 s", output)
        self.assertRegex(output, r"1 +a: debug_server, pid \d+, waits in accept\n +2 +a: debug_server, pid \d+, thread \d+, wa")
        self.assertEqual(values(output), ["false", "2"], output)
        self.assertIn("This thread is not running", output)
        self.assert_same_run(world, output)

    def test_processes_with_the_same_addresses_can_be_seen_from_a_breakpoint(self):
        for server in (SERVER, SERVER_WITHOUT_PIE):
            with self.subTest(server):
                world = ["1", "--node", f"a={server} left fork", "--client", "./client 5 a", *CALM]
                output = self.debug([*world, "--break", PLACES["answers"]], "piccolo thread 1", "print total",
                                    "piccolo thread 2", "print total", "piccolo thread 1", "continue", "print total", "delete",
                                    "continue")
                self.assertEqual(values(output), ["0", "105", "105"], output)
                self.assert_same_run(world, output)

    def test_a_time_after_the_end_is_reported(self):
        self.assertIn("--at: the run ended before 100s", self.debug(["1", "--node", "a=sleep 9", *CALM, "--at", "100s"]))


class WorldsInCxx(DebugTest):
    WORLDS = (PROGRAMS / "debug_world", PROGRAMS / "debug_world_with_server")

    def each_world(self, step, words, *commands):
        for program in self.WORLDS:
            world = ["1", "--step-size", str(step), "--faults", "none", "--duration", "6s"]
            yield program, world, self.debug([*world, *words], *commands, program=program)

    def test_a_breakpoint_and_a_moment_show_the_variables_of_a_task(self):
        for program, world, output in self.each_world(2, ["--at", "2.5s"], "piccolo threads backtrace",
                                                      f"break {IN_WORLD['counts']}", "continue", "print step",
                                                      "piccolo threads", "delete", "continue"):
            self.assertRegex(output, rf"#0 .*count.* at line {IN_WORLD['sleeps'].split(':')[1]}\n(.*\n)* +sum\w* = 4\n")
            self.assertRegex(output, r"#1  Shard::run at line \d+\n(.*\n)* +\*this = {epoch = 4242}\n")
            self.assertRegex(output, r" +local\w* = 4243\n")
            self.assertRegex(output, r"n1: count at line \d+\n")
            self.assertEqual(re.findall(r"n2: idle at line \d+( \(and 2 more: )?", output), ["", "", "", " (and 2 more: "])
            self.assertEqual(values(output), ["2"], output)
            self.assertEqual(len(re.findall(r"(?m)^ +\d +n1: .*count", output)), 2, output)
            self.assertEqual(PLACES["accepts"] in output, program != self.WORLDS[0], output)
            self.assert_same_run(world, output, program)

    def test_a_failure_stops_where_it_is_reported(self):
        for _, _, output in self.each_world(7, [], "print step"):
            self.assertRegex(output, rf"Stopped at 5\.000000 s: `small` failed: 35\n#\d+ .*{IN_WORLD['fails']}")
            self.assertEqual(values(output), ["7"], output)

    def test_a_crash_stops_in_the_node(self):
        for _, _, output in self.each_world(13, [], "frame"):
            self.assertRegex(output, rf"SIGSEGV(.*\n)+#0 .*{IN_WORLD['crashes']}")


class Usage(RunTest):
    WORDS = ["debug", "1", "--node", "a=/bin/sleep 9"]

    def test_a_gdb_that_cannot_be_used_is_explained(self):
        path = {"env": {"PATH": os.getcwd()}}
        self.expect(2, self.WORDS, "gdb is not in PATH", **path)
        self.write("gdb", "#!/bin/sh\necho 'Python scripting is not supported in this copy of GDB.' >&2; exit 1\n")
        self.expect(2, self.WORDS, "cannot run Python", **path)
        self.write("gdb", "#!/bin/sh\necho old\n")
        self.expect(2, self.WORDS, "gdb 13", **path)

    def test_wrong_options_are_refused_before_gdb_starts(self):
        self.refuse([*self.WORDS, "--at", "soon"], "--at", "`soon`")
        self.refuse([*self.WORDS, "--break", "1", "--break", "2"], "only one event")
        self.refuse([*self.WORDS, "backtrace"], "`backtrace`", "after `--`")
        self.assertEqual(piccolo("debug", "1", "--node", "a=no-such-program").code, 2)


if __name__ == "__main__":
    main()
