#pragma once

// `--errors`: runs the command again for each error that one of its writes or syncs can get.

#include <cstddef>
#include <optional>

#include "options.hpp"
#include "recording.hpp"

namespace piccolo::programs::crash_test {

struct ErrorFindings {
  std::size_t possible = 0;
  std::size_t tried = 0;  // at most `Options::samples`
  // Those that repeat the first failure. The search ends there.
  std::optional<Options> failure;
};

// Checks the files that the command leaves, also after a power loss. `clean` has no error.
ErrorFindings check_errors(const Options& options, const Recording& clean);

}  // namespace piccolo::programs::crash_test
