"""Runs the recipes in docs/guide/ci.md, the action and the release workflow. Only the services are stand-ins."""

import hashlib
import os
import re
import shutil
import subprocess
import tarfile
import xml.etree.ElementTree as ET

import yaml
from support import PROGRAMS, SOURCES, Case, main

PAGE = (SOURCES / "docs/guide/ci.md").read_text(encoding="utf-8")
GITHUB, GITLAB = re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL)
PROJECT = 'duration = "1s"\n[node.db]\nrun = "sleep 1000"\n[client.c]\nrun = "sh client.sh"\n[faults]\nkinds = "none"\n'
VERSION = re.search(r"project\(piccolo VERSION (\S+)", (SOURCES / "CMakeLists.txt").read_text(encoding="utf-8"))[1]


class CTestRecipe(Case):
    def test_a_failing_suite_keeps_its_repro_files(self):
        self.project("enable_testing()\npiccolo_add_test(NAME campaign COMMAND plain_runner SEEDS 20)\n"
                     "add_test(NAME test COMMAND gtest_runner --gtest_filter=Counter.Expect)")
        (commands,) = (block for block in re.findall(r"```sh\b[^\n]*\n(.*?)```", PAGE, re.DOTALL) if "ctest" in block)
        for code, more in ((0, {"FIXED": "1"}), (8, {})):
            self.expect(code, commands, **more)
            for name in ("repro.toml", "report.html"):
                self.assertEqual(len(list(self.root.glob(f"piccolo-out/*/{name}"))), 2 if code else 0)
            names = [each.get("name") for each in ET.parse(self.root / "build/junit.xml").iter("testcase")]
            self.assertEqual(names.count("campaign"), 1)


class Recipes(Case):
    """The project fails in half of its seeds, unless it is fixed."""

    def setUp(self):
        super().setUp()
        self.write("project/piccolo.toml", PROJECT)
        self.write("project/client.sh", "case $PICCOLO_SEED in *[02468]) echo @fail bug: found;; esac; sleep 1000\n")
        self.path = f"{self.root}/services:{PROGRAMS}:/usr/bin:/bin"

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text, encoding="utf-8")
        (self.root / name).chmod(0o755)

    def fix(self):
        self.write("project/client.sh", "sleep 1000\n")

    def check_replay(self, command):
        shutil.move(self.root / "project", self.root / "elsewhere")
        self.expect(1, command, "same run", "still fails `bug`", PATH=self.path)
        shutil.move(self.root / "elsewhere", self.root / "project")

    def tarball(self):
        """As a release has it, but with links to the programs of this build."""
        file = self.root / f"server/team/piccolo/releases/download/v{VERSION}/piccolo-{VERSION}-linux-{os.uname().machine}.tar.gz"
        file.parent.mkdir(parents=True)
        with tarfile.open(file, "w:gz") as archive:
            for name in ("piccolo", "piccolo-run"):
                link = tarfile.TarInfo(f"piccolo/bin/{name}")
                link.type, link.linkname = tarfile.SYMTYPE, str(PROGRAMS / name)
                archive.addfile(link)
        return file

    def run_action(self, code, given, *texts):
        action = yaml.safe_load((SOURCES / "action.yml").read_text(encoding="utf-8"))
        self.assertLessEqual(set(given), set(action["inputs"]))
        context = {f"inputs.{name}": given.get(name, each["default"]) for name, each in action["inputs"].items()}
        context |= {"github.action_repository": "team/piccolo", "runner.temp": str(self.root / "temp")}

        def expand(text):
            return re.sub(r"\$\{\{ (\S+) }}", lambda found: str(context[found[1]]), text)

        *steps, upload = action["runs"]["steps"]
        script = ""
        for step in steps:
            variables = " ".join(f"{name}=$'{expand(value)}'" for name, value in step["env"].items())
            script += f'{variables} {step["run"]}\nPATH=$(tail -n 1 "$GITHUB_PATH"):$PATH\n'
        self.expect(code, f"cd project\n{script}", *texts, PATH="/usr/bin:/bin", GITHUB_ACTION_PATH=str(SOURCES),
                    GITHUB_SHA="1a" * 20,
                    GITHUB_SERVER_URL=(self.root / "server").as_uri(), RUNNER_TEMP=context["runner.temp"], GITHUB_RUN_ID="7",
                    GITHUB_PATH=str(self.root / "path"), GITHUB_STEP_SUMMARY=str(self.root / "summary"))
        return expand(upload["with"]["path"])

    def test_github(self):
        self.assertEqual(GITHUB, (SOURCES / "deploy/github/workflow.yml").read_text(encoding="utf-8"))
        step = yaml.safe_load(GITHUB)["jobs"]["piccolo"]["steps"][-1]
        self.assertTrue(step["uses"].endswith(f"@v{VERSION}"))
        self.run_action(2, step["with"], "cannot download", "publish a release")
        tarball = self.tarball()
        artifact = self.run_action(1, step["with"] | {"options": '--max-failures 2 --bundle-exclude "no such *"'},
                                   "`no such *` matches no")
        self.assertEqual({each for each in os.listdir(artifact) if not each.startswith("seed-")}, {"campaign.txt", "junit.xml"})
        self.write("services/gh", f'#!/bin/sh\n[ "$*" = "run download 7 --name piccolo" ] && cp -r "{artifact}"/* .\n')
        self.check_replay("\n".join(re.findall(r"(?m)^    ((?:gh|piccolo) .*)", (self.root / "summary").read_text())))
        self.fix()
        self.run_action(0, {"tarball": tarball, "sha256": hashlib.sha256(tarball.read_bytes()).hexdigest(), "seeds": "1..2"},
                        "passed")
        self.run_action(2, {"tarball": tarball, "sha256": "00"}, "does not have the checksum")

    def test_github_pulls_before_the_campaign(self):
        given = {"tarball": self.tarball(), "seeds": "1..1"}
        self.fix()
        self.run_action(0, given, "piccolo.toml names no images", "passed")
        self.write("project/piccolo.toml", '[node.db]\nimage = "./absent.tar"\n')
        self.run_action(2, given, "pull: piccolo.toml:2:9: the image `./absent.tar`")
        self.assertIn("the image `./absent.tar`", (self.root / "summary").read_text())

    def test_gitlab(self):
        (job,) = yaml.safe_load(GITLAB).values()
        self.assertEqual(job["artifacts"]["when"], "always")
        self.write("services/apt-get", "#!/bin/sh\n")
        script = "\n".join(["cd project", *job["script"]])
        self.expect(1, script, PATH=self.path, CI_COMMIT_SHA="1a" * 20)
        self.assertTrue(list(ET.parse(self.root / "project" / job["artifacts"]["reports"]["junit"]).iter("failure")))
        for path in job["artifacts"]["paths"]:
            shutil.move(self.root / "project" / path, self.root)
        self.check_replay(re.search(r"(?m)^piccolo run replay piccolo-out/.*", PAGE)[0].replace("seed-4-writes", "seed-*"))
        self.fix()
        self.expect(0, script, "names no images", "passed", PATH=self.path, CI_COMMIT_SHA="1a" * 20)

    def test_kubernetes(self):
        self.write("services/kubectl",
                   f'#!/bin/sh\nexec /usr/bin/python3 -B "{SOURCES}/tests/runners/local_kubectl.py" "{self.root}" "$@"\n')
        run = SOURCES / "deploy/kubernetes/run"
        self.expect(2, [run], "name the image", PATH=self.path)
        output = self.expect(1, [run, "project:1"], "8 of 16 seeds FAILED", PATH=self.path)
        self.check_replay(output.splitlines()[-1].removeprefix("replay: "))
        self.fix()
        self.expect(0, [run, "project:1"], "all 16 seeds passed", PATH=self.path)

    def test_release(self):
        workflow = yaml.safe_load((SOURCES / ".github/workflows/release.yml").read_text(encoding="utf-8"))
        build, publish = (workflow["jobs"][job]["steps"] for job in ("build", "publish"))
        commands = [step["run"] for step in build if "run" in step]
        script = "\n".join(commands[commands.index("./dev package"):])  # the earlier steps would change this machine
        (self.root / "cmake").symlink_to(SOURCES / "cmake")
        self.write("piccolo/bin/piccolo", "")
        self.write("piccolo/lib/piccolo/libc.so", "")
        for file in ("bin/piccolo", "lib/piccolo/libc.so"):  # a program that needs nothing
            subprocess.run(["cc", "-nostdlib", "-shared", "-x", "c", os.devnull, "-o", self.root / "piccolo" / file], check=True)
        for debian in workflow["jobs"]["build"]["strategy"]["matrix"]["debian"]:
            self.write("dev", f"#!/bin/sh\nrm -rf build; mkdir -p build/packages; cd build/packages\n"
                              f": >piccolo_1+debian{debian}_amd64.deb\n"
                              f"echo {debian} >../../piccolo/made_on\n"
                              f"tar -C ../.. -czf piccolo-{VERSION}-linux-x86_64.tar.gz piccolo\n")
            self.expect(2, script, "the tag must be", GITHUB_REF_NAME="v99")
            self.expect(0, script, GITHUB_REF_NAME=f"v{VERSION}")
        self.write("services/gh", '#!/bin/sh\necho "$@"; sha256sum --check SHA256SUMS\n'
                                  'tar -xOf ./*.tar.gz piccolo/made_on | sed "s/^/made on /"\n')
        self.expect(0, publish[-1]["run"], f"release create v{VERSION}", "debian12_amd64.deb: OK", "debian13_amd64.deb: OK",
                    "made on 12",
                    PATH=self.path, GITHUB_REF_NAME=f"v{VERSION}")
        shutil.copy(PROGRAMS / "piccolo-run", self.root / "piccolo/bin")
        self.expect(1, "./dev; cmake/packaging/check_symbols build/packages/*.tar.gz", "bin/piccolo-run needs libarchive.so")


if __name__ == "__main__":
    main()
