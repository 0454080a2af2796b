// Each trick for speed starts. tests/kernel compares the same programs with Linux, which shows that
// they cannot see it.

#include "machine/shortcuts.hpp"

#include <sys/mman.h>

#include "catch.hpp"
#include "machine/disassembler.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

ShortcutCounts shortcuts_of_second_run(const std::string& name) {
  const Ended first = run(PICCOLO_CASES, {name});
  shortcuts = {};
  const Ended second = run(PICCOLO_CASES, {name});
  CHECK(second.failure.empty());
  CHECK(second.output == first.output);
  CHECK(second.hash == first.hash);
  return shortcuts;
}

TEST_CASE("a later run uses the linked program and the pages of an earlier one") {
  const ShortcutCounts used = shortcuts_of_second_run("siblings_keep_their_memory");
  CHECK(used.linked_programs > 0);
  CHECK(used.spare_pages > 0);
  CHECK(used.parked_pages > 0);
}

TEST_CASE("the patch sites and preemption points of a file are searched only once") {
  shortcuts = {};
  CHECK(run("/usr/bin/nproc", {}).failure.empty());
  for (std::uint64_t seed = 1; seed <= 5; ++seed)
    CHECK(run(PICCOLO_LOCKS, {"lost update, corrected"}, seed).failure.empty());
  CHECK(shortcuts.known_patch_sites > 0);
  CHECK(shortcuts.known_code_points > 0);
}

TEST_CASE("a thread that spins without a lock is seldom single-stepped") {
  shortcuts = {};
  CHECK(run(PICCOLO_LOCKS, {"spin and yield"}).failure.empty());
  CHECK(shortcuts.steps_of_turns > 0);
  CHECK(shortcuts.steps_of_turns < 1000);
}

TEST_CASE("equal instructions are decoded only once") {
  const std::vector nops(100, std::byte{0x90});
  shortcuts = {};
  CHECK(Disassembler(nops).in_function(nops.size() - 1).has_value());
  CHECK(shortcuts.known_shapes >= nops.size() - 1);
}

TEST_CASE("processes that take turns move and compare only what they use") {
  const ShortcutCounts used =
      shortcuts_of_second_run("siblings_keep_memory_that_they_seldom_write");
  CHECK(used.swapped_runs > 0);
  CHECK(used.watched_swaps > 0);
  CHECK(used.late_moves > 0);
}

TEST_CASE("a heap that takes many turns is padded, if Linux has guard regions") {
  constexpr int guard_install = 102;  // MADV_GUARD_INSTALL
  const bool has_guard_regions = ::madvise(nullptr, 0, guard_install) == 0;
  const ShortcutCounts used = shortcuts_of_second_run("siblings_cannot_reach_beyond_their_heaps");
  CHECK((used.padded_heaps > 0) == has_guard_regions);
}

}  // namespace
}  // namespace piccolo::posix
