#pragma once

// The texts of a crash test. What programs have printed or named is made printable.

#include <cstddef>
#include <optional>
#include <set>
#include <string>

#include "launch/lone_host.hpp"
#include "options.hpp"
#include "recording.hpp"
#include "states.hpp"

namespace piccolo::programs::crash_test {

struct CheckedState {
  State state;
  std::set<std::size_t> lost_steps;
  FinishedProgram check;
  // For a kill: the next step after which the check passes again; 0 if that is not known.
  std::size_t repaired_by = 0;
};

// Two steps whose order on the disk was not guaranteed.
struct Reordering {
  std::size_t lost = 0;
  std::size_t kept = 0;      // a later one
  std::string missing_sync;  // "fsync of `f.gz`"
};

// Nothing for a kill, or if only a part of one step is lost.
std::optional<Reordering> reordering_of(const Recording& recording, const CheckedState& checked);
// "write `f`, 6 bytes at 0"
std::string describe_step(const Recording& recording, std::size_t number);
// "exited with 1"
std::string describe_end(const FinishedProgram& program);
// "exited with 1 after `gzip: f: No such file or directory`"
std::string describe_end_in_line(const FinishedProgram& program);
// Empty, or a clause that begins with a semicolon.
std::string describe_refusals(const std::set<std::string>& refused);
// "a power loss after step 6 (remove `f`)"
std::string describe_crash(const Recording& recording, const StateId& id);

// The steps, the cause if the check has failed, the files, and the output of the check.
std::string describe_state(const Recording& recording, const CheckedState& checked);

}  // namespace piccolo::programs::crash_test
