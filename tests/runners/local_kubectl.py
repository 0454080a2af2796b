"""local_kubectl.py ROOT WORD...: stands in for kubectl. Jobs run here, in ROOT/project, and ROOT/volume is their /out."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

root, words = Path(sys.argv[1]), [word.replace("/out/", f"{sys.argv[1]}/volume/") for word in sys.argv[2:]]


def run_job(job):
    (container,) = job["spec"]["template"]["spec"]["containers"]
    assert container["image"] == "project:1" and container["volumeMounts"][0]["mountPath"] == "/out"
    command = [re.sub(r"--seeds \S+", "--seeds 1..16", word).replace("/out/", f"{root}/volume/") for word in container["command"]]
    variables = os.environ | {each["name"]: each["value"] for each in container.get("env", [])}
    indexes = [{"JOB_COMPLETION_INDEX": str(index)} for index in range(job["spec"].get("completions", 0))]
    with open(root / f"{job['metadata']['name']}.log", "w") as log:
        codes = [subprocess.run(command, cwd=root / "project", env=variables | index, stdout=log, stderr=log,
                                check=False).returncode
                 for index in indexes or [{}]]
    (root / f"{job['metadata']['name']}.state").write_text("Failed" if any(codes) else "Complete")


(root / "volume").mkdir(exist_ok=True)
if words[0] == "apply":
    for each in yaml.safe_load_all(sys.stdin):
        if each["kind"] == "Job":
            run_job(each)
elif words[0] == "get":
    print((root / f"{words[2]}.state").read_text())
elif words[0] == "logs":
    print((root / f"{words[1].removeprefix('job/')}.log").read_text())
elif words[0] == "cp":
    shutil.copytree(words[1].partition(":")[2], words[2], dirs_exist_ok=True)
elif words[0] == "exec":
    subprocess.run(words[3:], check=True)
else:
    assert words[0] in ("delete", "wait"), words
