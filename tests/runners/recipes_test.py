"""Runs the commands of the recipes in docs/guide/ci.md and deploy/kubernetes."""

import re
import xml.etree.ElementTree as ET

import yaml
from support import PLAIN, SOURCES, Case, main

PAGE = (SOURCES / "docs/guide/ci.md").read_text(encoding="utf-8")
GITHUB, GITLAB = map(yaml.safe_load, re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL))


class Recipes(Case):
    def check_job(self, commands, kept, **variables):
        """`kept` are the paths of its artifacts."""
        self.project("enable_testing()\npiccolo_add_test(NAME campaign COMMAND plain_runner SEEDS 20)\n"
                     "add_test(NAME test COMMAND gtest_runner --gtest_filter=Counter.Expect)")
        for code, more in ((0, {"FIXED": "1"}), (8, {})):
            self.expect(code, "\n".join(commands), **variables, **more)
            files = [file for path in kept for file in (self.root / path, *(self.root / path).rglob("*")) if file.is_file()]
            for name in ("repro.toml", "report.html"):
                self.assertEqual(sum(file.name == name for file in files), 2 if code else 0)
            (junit,) = (file for file in files if file.suffix == ".xml")
            self.assertEqual([each.get("name") for each in ET.parse(junit).iter("testcase")].count("campaign"), 1)

    def test_github(self):
        (job,) = GITHUB["jobs"].values()
        upload = job["steps"][-1]
        self.assertEqual(upload["if"], "always()")
        self.check_job([step["run"] for step in job["steps"] if "run" in step], upload["with"]["path"].split())

    def test_gitlab(self):
        (job,) = GITLAB.values()
        artifacts = job["artifacts"]
        self.assertEqual(artifacts["when"], "always")
        self.check_job(job["script"], [*artifacts["paths"], artifacts["reports"]["junit"]])

    def test_kubernetes(self):
        def command(job):
            (container,) = job["spec"]["template"]["spec"]["containers"]
            self.assertEqual(container["command"][:2], ["/bin/sh", "-c"])
            line = container["command"][2].replace("exec piccolo ", f"exec '{PLAIN}' ").replace("/out/", "./")
            variables = {each["name"]: each["value"] for each in container.get("env", [])}
            return re.sub(r"--seeds \S+", "--seeds 1..40", line), variables

        _, campaign = yaml.safe_load_all((SOURCES / "deploy/kubernetes/campaign.yaml").read_text(encoding="utf-8"))
        merge, _ = command(yaml.safe_load((SOURCES / "deploy/kubernetes/merge.yaml").read_text(encoding="utf-8")))
        shard, variables = command(campaign)
        for index in range(campaign["spec"]["completions"]):
            if index == 1:
                self.expect(2, merge, "missing")
            self.expect(0, f"({shard}) || test $? = 1", f"shard {index + 1} of", JOB_COMPLETION_INDEX=str(index), **variables)
        self.expect(1, merge, "of 40 seeds FAILED")
        self.assertTrue(list(self.root.rglob("repro.toml")))


if __name__ == "__main__":
    main()
