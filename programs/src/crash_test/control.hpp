#pragma once

// Tests the user's check: control runs give it files that it should reject.

#include <cstdint>
#include <string_view>

#include "recording.hpp"
#include "runner.hpp"

namespace piccolo::programs::crash_test {

enum class ControlResult : std::uint8_t {
  not_run,
  can_fail,
  ignores_output,  // it can fail, but accepts the old files after all that the command has printed
  misses_output,   // the same, and it reads from a file name that is missing
  cannot_fail,
};

// Empty unless the check is wrong.
std::string_view warning_about(ControlResult result) noexcept;

// Removes, empties and overwrites the files that the command has changed, until the check fails.
ControlResult run_controls(Runner& runner, const Recording& recording);

}  // namespace piccolo::programs::crash_test
