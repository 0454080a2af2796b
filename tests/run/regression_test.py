"""`replay --as-test`: a repro file fails until its bug is fixed."""

import json
import re
import tomllib
from pathlib import Path

from support import main
from workspace import RunTest

PROGRAMS = """duration = "2s"
final = "python3 client.py read"
[node.db]
run = "python3 -S server.py"
[client.c]
run = "python3 client.py write; sleep 1000"
[faults]
kinds = "power-loss"
""".replace("python3 client", "python3 -S client")
SERVER = """import os, socket
log = os.open("log-7.txt", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.fsync(os.open(".", os.O_RDONLY))
# start
server = socket.create_server(("", 80))
while True:
    stream, _ = server.accept()
    os.write(log, stream.recv(99).strip(b"?"))
    # written
    stream.sendall(b"=" + os.pread(log, 99, 0).strip(b"\\0"))
    stream.close()
"""
CLIENT = """import socket, sys, time
time.sleep(0.05)
with socket.create_connection(("db", 80)) as stream:
    stream.sendall(b"x" if sys.argv[1] == "write" else b"?")
    print("@acked" if sys.argv[1] == "write" else "@has", "values", stream.recv(99)[1:].decode())
"""
TEST = ["replay", "repro.toml", "--as-test", "--nearby-runs", "12"]


class LostWrite(RunTest):
    shrunk = ""

    def setUp(self):
        super().setUp()
        for name, text in (("piccolo.toml", PROGRAMS), ("server.py", SERVER), ("client.py", CLIENT),
                           ("repro.toml", LostWrite.shrunk)):
            self.write(name, text)
        if not LostWrite.shrunk:
            self.expect(0, ["shrink", "1", "--fault", "1s power off db, back in 500ms, losing unsynced data", "-o", "repro.toml"])
            LostWrite.shrunk = Path("repro.toml").read_text()

    def use_faults(self, *lines):
        self.write("repro.toml", re.sub(r"(?s)list = \[.*?\n\]", f"list = {list(lines)}", LostWrite.shrunk))

    def test_the_repro_names_an_event_and_a_file(self):
        (fault,) = tomllib.loads(LostWrite.shrunk)["faults"]["list"]
        self.assertRegex(fault,
                         r"^power off db, back in 1ms, losing unsynced data in files log-\*\.txt .*its next acknowledgement$")

    def test_its_own_run_survives_harmless_edits(self):
        self.write("server.py", SERVER.replace("# start", 'open("pid", "w").write("1")'))
        self.write("client.py", CLIENT.replace("0.05", "0.3"))
        self.expect(1, TEST, "different run that fails", "\nstill fails `values`")

    def test_a_file_of_an_earlier_release_finds_its_bug_nearby(self):
        self.use_faults("1ms power off db, back in 1ms, losing #5")
        output = self.expect(1, TEST, "the file's own run passes, but nearby run")
        self.assertNotIn("no longer fails", output)
        words = re.search(r"(?m)^  replay: \S+ (.*)$", output)[1].split()
        self.expect(1, words, "failed `values`")
        self.expect(0, ["shrink", "repro.toml", "--nearby", words[-1], "-o", "new.toml"])
        self.expect(1, ["replay", "new.toml"], "\nsame run")
        self.write("repro.toml", Path("repro.toml").read_text().replace("[repro]", '[repro]\nexpect = "breaks"'))
        self.expect(0, TEST, "still fails `values`")

    def test_it_passes_with_the_fix(self):
        self.write("server.py", SERVER.replace("# written", "os.fsync(log)"))
        self.expect(0, TEST, "tried 12 nearby runs\nno longer fails `values`")

    def test_it_follows_new_names_and_counts(self):
        self.write("piccolo.toml", PROGRAMS.replace("[node.db]", "[node.a]\ncount = 1").replace("[client.c]", "[client.writer]"))
        self.write("client.py", CLIENT.replace('"db"', '"a1"'))
        self.expect(1, [*TEST, "-f", "piccolo.toml"], "`db` of the repro file is taken to be `a1`", "still fails `values`")

    def test_it_tells_that_piccolo_toml_has_other_commands(self):
        self.assertNotIn("its own commands", self.expect(1, TEST))
        self.write("piccolo.toml", PROGRAMS.replace("server.py", "server.py --sync"))
        self.expect(1, TEST, "piccolo.toml has others; to test those, add `-f piccolo.toml`")

    def test_a_pass_needs_the_check(self):
        self.write("client.py", CLIENT.replace('"values"', '"others"'))
        self.write("server.py", SERVER.replace("# written", "os.fsync(log)"))
        self.expect(6, TEST, "no run evaluated the check `@acked values`", "NOT TESTED")

    def test_a_pass_needs_a_client_that_works(self):
        self.write("client.py", "import sys\nif sys.argv[1] == 'write': sys.exit('unknown option')\nprint('@has values')\n")
        self.expect(6, TEST, "NOT TESTED")

    def test_a_pass_needs_faults_with_an_effect(self):
        self.use_faults("0s fail syncs on db for 1s in files other.db")
        self.write("server.py", SERVER.replace('os.fsync(os.open(".", os.O_RDONLY))', ""))
        self.assertEqual(self.expect(6, TEST, "disk-error had no effect in any run").count("had no effect"), 1)
        self.use_faults('power off db, back in 1ms at its next "renamed probe"')
        self.expect(6, TEST, 'no run reached the probe "renamed probe"')

    def test_mistakes(self):
        self.refuse(["replay", "repro.toml", "--nearby-runs", "many"], "--nearby-runs", "`many`")
        self.refuse(["replay", "repro.toml", "--nearby", "0"], "--nearby", "from 1")
        self.refuse(["replay", "1", "--nearby", "1"], "needs a repro file")


class Retry(RunTest):
    """A client sends a payment again if the reply is cut off."""

    def test_a_new_request_before_the_one_that_matters(self):
        client = """import socket, time
def call(text):
    try:
        with socket.create_connection(("db", 80)) as stream:
            stream.sendall(text)
            return stream.makefile("rb").read() == b"done"
    except OSError:
        return False
for number in range(9):
    time.sleep(0.5)
    # before
    while not call(b"%d" % number): pass
"""
        self.write("client.py", client)
        self.write("server.py", 'import socket\nserver = socket.create_server(("", 80))\nwhile True:\n'
                   '    with server.accept()[0] as stream:\n        text = stream.recv(9).decode()\n'
                   '        if text.isdigit(): print("@once paid", text, flush=True)\n        stream.send(b"done")\n')
        self.write("piccolo.toml", 'duration = "1s"\n[node.db]\nrun = "python3 -S server.py"\nchecks = true\n'
                   '[client.c]\nrun = "python3 -S client.py"\n')
        self.expect(0,
                    ["shrink", "1", "--fault", "5ms hang up (RST) inside a message db -> c within 900ms #0", "-o", "repro.toml"])
        self.write("client.py", client.replace("# before", 'call(b"ping")'))
        self.expect(1, ["replay", "repro.toml", "--as-test"], "own run passes, but nearby run")


class Silence(RunTest):
    def test_a_fix_may_remove_the_only_line_that_was_checked(self):
        unreachable = {"antithesis_assert": {"assert_type": "reachability", "message": "lost", "hit": True, "must_hit": False,
                                             "condition": False}}
        self.write("line.json", json.dumps(unreachable) + "\n")
        self.write("piccolo.toml", 'duration = "1s"\n[node.db]\nrun = "sh db.sh"\nnever_prints = "lost"\n')
        for bug in ("echo lost", 'cat line.json >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"'):
            self.write("db.sh", f"{bug}\nexec sleep 1000\n")
            self.expect(0, ["shrink", "1", "-o", "repro.toml"])
            self.expect(1, TEST, "still fails")
            self.write("db.sh", "exec sleep 1000\n")
            self.expect(0, TEST, "no longer fails")


class Losses(RunTest):
    def after(self, loss):
        """What is left of two files that were not synced, with several seeds."""
        node = 'db=if [ -e a.log ]; then echo "@fail left: $(od -An -c a.log | xargs), $(cat b.txt)."; ' \
               'else printf a >a.log; printf b >b.txt; ' \
               'sync .; fi; sleep 1000'
        outputs = {self.expect(0, ["--node", node, "replay", str(seed), "--fault",
                                   f"1s power off db, back in 1ms{loss}"]) for seed in range(12)}
        return {re.search(r"@fail left: (.*)\.", output)[1] for output in outputs}

    def test_named_losses_do_not_depend_on_the_seed(self):
        self.assertEqual(self.after(", losing unsynced data"), {", "})
        self.assertEqual(self.after(", losing unsynced data in files *.log"), {", b"})
        self.assertEqual(self.after(", losing unsynced pages in files *.log"), {"0, b"})

    def test_a_random_loss_can_be_limited_to_files(self):
        self.assertEqual({left.partition(", ")[2] for left in self.after(" in files *.log")}, {"b"})
        self.assertGreater(len(self.after(" in files *.log")), 1)


if __name__ == "__main__":
    main()
