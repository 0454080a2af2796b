"""The cases about simulated processes that need many seeds or many programs."""

import re

from processes_test import ConstructorTest
from support import main
from workspace import CALM, RunTest


class Caches(ConstructorTest):
    def test_many_runs_are_the_same_without_caches(self):
        self.compare_with_and_without_caches("1..8")


class Scale(RunTest):
    def test_a_world_holds_two_thousand_programs(self):
        self.write("piccolo.toml",
                   '[node.n]\ncount = 4\nrun = "for i in $(seq 500); do sleep 2 & done; wait; echo done; sleep 1000"\n')
        self.assertEqual(len(re.findall(r"n\d +done\n", self.expect(0, ["replay", "1", *CALM]))), 4)


if __name__ == "__main__":
    main()
