"""Each correct twin of the zoo passes a campaign: twins.py ZOO FIRST..LAST [OPTION...]"""

import re
import subprocess
import sys

zoo, seeds, *options = sys.argv[1:]
first, last = map(int, seeds.split(".."))
worlds = re.findall(r"(?m)^(\S+\.fixed)$", subprocess.run([zoo, "list"], capture_output=True, text=True, check=True).stdout)
if len(worlds) < 32:
    sys.exit(f"the zoo lists {len(worlds)} twins only")
failed = []
for world in worlds:
    done = subprocess.run(
        [zoo, "sim", "--world", world, "--seeds", seeds, "--shard", "none", *options],
        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, check=False,
    )  # fmt: skip
    passed = done.returncode == 0 and f"all {last - first + 1:,} seeds passed" in done.stdout
    print(f"{world}: {done.stdout.splitlines()[0] if passed else done.stdout}", flush=True)
    if not passed:
        failed.append(world)
if failed:
    sys.exit(f"failed: {', '.join(failed)}")
