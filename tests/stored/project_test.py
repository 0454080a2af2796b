"""project_test.py CMAKE BUILD_DIRECTORY [CMAKE_OPTION...]: the programs of project/ compile, link and run.

They are built with the commands that their own project generates. To save minutes, its libraries are those of BUILD_DIRECTORY."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
CMAKE, BUILD, *OPTIONS = sys.argv[1:]


class ProjectTest(unittest.TestCase):
    def succeed(self, command, directory):
        done = subprocess.run(command, shell=isinstance(command, str), cwd=directory, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
        return done

    def test_each_target_gives_what_it_had(self):
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.succeed([CMAKE, "-GNinja", HERE / "project", f"-DPICCOLO_SOURCE={HERE.parent.parent}", *OPTIONS], directory)
        for program in ("uses_core", "uses_net_sim", "uses_sim"):
            with self.subTest(program):
                commands = self.succeed(["ninja", "-t", "commands", program], directory).stdout.splitlines()
                compile_command, link_command = [command for command in commands if f"{program}.dir" in command]
                self.assertRegex(self.succeed(compile_command, directory).stderr, r"is deprecated: use ")
                self.succeed(re.sub(r" piccolo/(\S+\.a)\b", lambda found: f" '{BUILD}/{found[1]}'", link_command), directory)
                self.succeed([f"./{program}"], directory)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
