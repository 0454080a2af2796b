"""A struct that cannot be replicated gives a compile error that names the cure: misuse_test.py COMPILER"""

import subprocess
import sys
import unittest
from collections import Counter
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
struct Plain : Add { int since = 2; };
class Hidden : public Add { static constexpr int since = 2; };
struct Called : Add { static int since(); };
struct Loose : Add { piccolo::replication::Watch watch; };
struct Awaited : Wait { static constexpr std::string_view name = "Awaited"; };
struct Tree { std::vector<Tree> children; auto fields() { return std::tie(children); } };
using piccolo::replication::Context, piccolo::replication::Timers;
using Deadline = std::optional<piccolo::Duration>;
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

UPGRADE = "declare it as a public `void upgrade(std::uint32_t version)`"
SLICES = "`snapshot` and `restore` would never be called"
VERSION = "declare it as `static constexpr int version`"
NO_VERSION = "declare `version` as a public `static constexpr int version`"
SINCE = "declare it as `static constexpr int since`"
TIMERS = "add a public `static constexpr replication::Timers timers{};`"
WATCH = "give the query a public `static constexpr replication::Watch watch{};`"
QUERY = "using Queries = std::tuple<Add>; int query(const Add&) const; "
NEAR_MISSES = {
    "void upgrade();": UPGRADE,
    "void upgrade(std::uint32_t, const Context&);": UPGRADE,
    "void upgrade(); void upgrade(int, int);": UPGRADE,
    "private: void upgrade(std::uint32_t);": UPGRADE,
    "virtual ~SELF() = default; void upgrade();": UPGRADE,
    "piccolo::Task<void> upgrade(std::uint32_t);": "`upgrade` cannot be a coroutine",
    "void restore(std::string_view);": SLICES,
    "std::function<std::string()> snapshot() const;": SLICES,
    "std::function<std::string()> snapshot(); void restore(std::string_view);": SLICES,
    "private: static constexpr int sliced_since = 1;": "would be ignored: make it public",
    "int version = 2;": VERSION,
    "const int version = 2; int total = 0; auto fields() { return std::tie(total); }": VERSION,
    "static inline int version = 2;": VERSION,
    "int version() const;": VERSION,
    "void upgrade(std::uint32_t); private: static constexpr int version = 2;": NO_VERSION,
    "void upgrade(std::uint32_t); int version = 2; auto fields() { return std::tie(version); }": NO_VERSION,
    "using Commands = std::tuple<Plain>; int apply(const Plain&);": SINCE,
    "using Queries = std::tuple<Called>; int query(const Called&) const;": SINCE,
    "using Commands = std::tuple<Hidden>; int apply(const Hidden&);": "would be ignored: make it public",
    "Deadline next_timer() const; void on_timer(const Context&);": TIMERS,
    "Deadline next_timer(); void on_timer();": TIMERS,
    "static constexpr bool timers = true; Deadline next_timer() const; void on_timer(const Context&);": TIMERS,
    "Timers timers;": TIMERS,
    QUERY + "bool can_answer(const Add&) const;": WATCH,
    QUERY + "bool can_answer(Add);": WATCH,
    "using Queries = std::tuple<Loose>; int query(const Loose&) const;": WATCH,
    # These only have the names.
    "int version = 0; bool upgrade = false; auto fields() { return std::tie(version, upgrade); }": None,
    "struct { int major = 0, minor = 0; } version; auto fields() { return std::tie(version.major, version.minor); }": None,
    "int next_timer(); void on_timer(int);": None,
    "using Queries = std::tuple<Add, Awaited>; int query(const Add&) const; bool can_answer(const Add&) const;": None,
}


class Misuse(unittest.TestCase):
    def test_each_mistake_gives_one_error(self):
        bodies = CURES | NEAR_MISSES
        source = START + "".join(
            f"struct M{number} : Base {{ {body.replace('SELF', f'M{number}')} }};\n"
            f"auto* f{number} = &piccolo::replication::run_main<M{number}>;\n" for number, body in enumerate(bodies))
        includes = [f"-I{ROOT / each}/include" for each in ("core", "service/rpc", "service/replication")]
        done = subprocess.run([COMPILER, "-std=c++23", "-fsyntax-only", *includes, "-xc++", "-"],
                              input=source, capture_output=True, text=True, check=False)
        # g++ indents the lines that only explain an error.
        errors = [line for line in done.stderr.splitlines() if "error:" in line and not line.startswith(" ")]
        cures = Counter([*filter(None, bodies.values()), TASK_CURE])
        self.assertEqual(len(errors), cures.total(), errors)
        self.assertEqual({cure: sum(cure in each for each in errors) for cure in cures}, cures)


unittest.main()
