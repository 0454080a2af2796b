"""A struct that cannot be replicated gives a compile error that names the cure: misuse_test.py COMPILER"""

import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMPILER = sys.argv.pop(1)
START = """
#include <piccolo/replication/run_main.hpp>
#include <map>
#include <unordered_map>
struct Add { static constexpr std::string_view name = "Add"; using Reply = int; auto fields() { return std::tie(); } };
struct Late : Add { static constexpr int since = 2; };
struct Wait : Add { static constexpr piccolo::replication::Watch watch{}; };
struct Base {
  static constexpr std::string_view name = "Base";
  using Commands = std::tuple<>;
  using Queries = std::tuple<>;
  auto fields() { return std::tie(); }
};
struct Tree { std::vector<Tree> children; auto fields() { return std::tie(children); } };
using piccolo::replication::Context, piccolo::replication::Timers;
int with_task(int argc, char** argv) { return piccolo::replication::run_main<Base>(argc, argv, [](Base&) {}); }
"""
TASK_CURE = "a leader task is a function"
CURES = {
    "using Commands = std::tuple<Add>;": "needs a function `Reply apply(const Command&)`",
    "using Queries = std::tuple<Add>; int query(const Add&);": "needs a function `Reply query(const Query&) const`",
    "using Commands = std::tuple<Late>; int apply(const Late&);": "the `since` of a request",
    "using Commands = std::tuple<Add>; using Queries = Commands; int apply(const Add&); int query(const Add&) const;":
        "a `name` of its own",
    "std::map<int, std::optional<std::unordered_map<int, int>>> all; auto fields() { return std::tie(all); }":
        "an unordered container",
    "static constexpr Timers timers{};": "with `timers`, a state machine needs",
    "static constexpr Timers timers{2}; std::optional<piccolo::Duration> next_timer() const; void on_timer(const Context&);":
        "the `since` of the timers",
    "using Queries = std::tuple<Wait>; int query(const Wait&) const;": "a watch needs a function `bool can_answer",
    "using Commands = std::tuple<Wait>; int apply(const Wait&);": "only a query can be a watch",
    "Tree tree; auto fields() { return std::tie(tree); }": None,
}


class Misuse(unittest.TestCase):
    def test_each_mistake_gives_one_error(self):
        source = START + "".join(f"struct M{number} : Base {{ {body} }};\n"
                                 f"auto* f{number} = &piccolo::replication::run_main<M{number}>;\n"
                                 for number, body in enumerate(CURES))
        includes = [f"-I{ROOT / each}/include" for each in ("core", "service/rpc", "service/replication")]
        done = subprocess.run([COMPILER, "-std=c++23", "-fsyntax-only", *includes, "-xc++", "-"],
                              input=source, capture_output=True, text=True, check=False)
        # g++ indents the lines that only explain an error.
        errors = [line for line in done.stderr.splitlines() if "error:" in line and not line.startswith(" ")]
        cures = [*filter(None, CURES.values()), TASK_CURE]
        self.assertEqual(len(errors), len(cures), errors)
        for cure in cures:
            self.assertTrue(any(cure in each for each in errors), cure)


unittest.main()
