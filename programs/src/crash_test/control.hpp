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
  cannot_fail,
};

inline constexpr std::string_view cannot_fail_warning =
    "the check still passes when the data is destroyed, so it tests nothing; look for a pipeline "
    "or a `!` that hides an error, and for a `$` that your own shell has expanded";

// Removes, empties and overwrites the files of the setup and the command, until the check fails.
ControlResult run_controls(Runner& runner, const Recording& recording);

}  // namespace piccolo::programs::crash_test
