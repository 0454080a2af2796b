"""Opens report pages in a headless Chromium. Runs as: chromium.py PICCOLO ZOO INTRUDER FOLDER [PICCOLO_RUN]

It is skipped, with the reason, without Chromium, Node or playwright-core."""

import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))
from support import SKIPPED  # noqa: E402

FAILED = (0, 1, 3)  # some of the worlds fail
# The node prints what would be a check, and the client prints HTML.
PROGRAMS = """duration = "30s"
setup = "echo set up"
[node.db]
run = "echo '@call 9 read x'; exec sleep 1000"
ready = "echo '@reached ready'"
[client.c]
run = '''echo '@call 1 write x <img>'; sleep 9; echo '@return 1'; echo '@call 2 read x'
sleep 3; echo '<img src=x onerror=intruded=1>'; echo '@fail late: no answer''''
[faults]
list = ["8s pause db for 1s", "10s kill db, restart in 1s"]
"""
# The value is HTML.
LOST_VALUE = """duration = "3s"
final = "echo @has values"
[node.db]
run = "exec /usr/bin/python3 -m http.server 8000 2>/dev/null"
ready = "curl -fsI localhost:8000"
[client.c]
run = "v='<img/src=x/onerror=intruded=1>'; curl -so /dev/null -d $v db:8000; echo @acked values $v; sleep 9"
[faults]
kinds = "none"
"""
# Two cases take 2 s each, and their names and messages are HTML. `{}` is the message of the first one if its requests fail.
SUITE = """duration = "4s"
[node.db]
run = "exec /usr/bin/python3 -m http.server 8000 2>/dev/null"
ready = "curl -fsI localhost:8000"
trusted = true
[client.tests]
run = '''html='&lt;img src=x onerror=intruded=1>'
sleep 1; curl -fsIm1 db:8000 || failure="<failure message='{} $html'/>"; sleep 1; sleep 2
echo "<testsuite><testcase name='asks' time='2'>$failure</testcase><testcase name='$html' time='2'/></testsuite>" > junit.xml'''
must_succeed = true
results = "junit.xml"
outages = ['outage']
"""


def skip(reason):
    print("skipped: " + reason)
    sys.exit(SKIPPED)


def install(folder):
    """Installs the version of playwright-core from package.json in the build tree, once."""
    wanted = json.loads((HERE / "package.json").read_text(encoding="utf-8"))["dependencies"]["playwright-core"]
    installed = folder / "node_modules/playwright-core/package.json"
    if installed.is_file() and json.loads(installed.read_text(encoding="utf-8"))["version"] == wanted:
        return
    shutil.copy(HERE / "package.json", folder)
    words = ["npm", "install", "--no-audit", "--no-fund", "--no-package-lock", "--ignore-scripts"]
    try:
        done = subprocess.run(words, cwd=folder, timeout=180, check=False, capture_output=True, text=True)
    except subprocess.TimeoutExpired:
        skip("npm got no playwright-core within 180 s")
    if done.returncode != 0:
        skip("npm got no playwright-core: " + done.stderr.strip().replace("\n", " ")[-300:])


def write(page, *words):
    done = subprocess.run([*words, "--report", str(page)], timeout=300, check=False, capture_output=True, text=True)
    if "has no report pages" in done.stderr:
        skip(done.stderr.strip())
    if done.returncode not in FAILED:
        sys.exit(f"{words} ended with {done.returncode}: {done.stderr}")
    return done.returncode


def main():
    piccolo, zoo, intruder = sys.argv[1:4]
    folder = Path(sys.argv[4])
    for program in ("node", "npm", "chromium"):
        if not shutil.which(program):
            skip(f"no {program}: install chromium and Node.js 26")
    install(folder)
    with tempfile.TemporaryDirectory() as made:
        pages = Path(made)
        write(pages / "passed.html", piccolo, "sim", "--seed", "7", "--nodes", "5", "--faults", "loss,refuse,partition,crash")
        write(pages / "large.html", piccolo, "sim", "--seed", "3", "--nodes", "8", "--duration", "60s")
        # With few faults, the page would open on all of them.
        many_faults = ("--world", "locks.leaked-grant", "--swarm", "on")
        if not any(write(pages / "failed.html", zoo, "replay", str(seed), *many_faults) for seed in range(50)):
            sys.exit("no seed of locks.leaked-grant fails")
        # Fails when a power loss undoes an addition.
        outages = [f"--fault={second}s power off counter, back in 1s" for second in (1, 3, 5, 7, 9, 11, 13)]
        write(pages / "disk.html", zoo, "replay", "1", "--world", "storage.early-answer", *outages)
        write(pages / "intruder.html", intruder, "sim", "--seed", "1")
        write(pages / "campaign.html", zoo, "sim", "--world", "locks.leaked-grant", "--seeds", "1..60", "--keep-going",
              "--shard", "none")  # fmt: skip
        write(pages / "intruders.html", intruder, "sim", "--seeds", "1..5", "--shard", "none")
        for run in sys.argv[5:]:
            (pages / "piccolo.toml").write_text(PROGRAMS, encoding="utf-8")
            write(pages / "programs.html", run, "replay", "1", "-f", str(pages / "piccolo.toml"))
            (pages / "piccolo.toml").write_text(LOST_VALUE, encoding="utf-8")
            write(pages / "path.html", run, "replay", "1", "-f", str(pages / "piccolo.toml"))
            (pages / "piccolo.toml").write_text(SUITE.format("outage"), encoding="utf-8")
            campaign = (run, "sim", "--seeds", "1..2", "--shard", "none", "-f", str(pages / "piccolo.toml"))
            outage = "--fault=500ms db refuses connections for 1s"
            write(pages / "suite.html", *campaign, outage)
            write(pages / "trusted.html", *campaign)
            (pages / "piccolo.toml").write_text(SUITE.format("wrong"), encoding="utf-8")
            later = [f"--fault={2500 + 30 * each}ms pause db for 10ms" for each in range(40)]
            write(pages / "case.html", run, "replay", "1", outage, *later, "-f", str(pages / "piccolo.toml"))
        words = ["node", str(HERE / "chromium.mjs"), str(folder), made, shutil.which("chromium")]
        sys.exit(subprocess.run(words, timeout=500, check=False).returncode)


if __name__ == "__main__":
    main()
