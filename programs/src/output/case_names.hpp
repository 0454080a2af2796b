#pragma once

// Runners put names into the message of a failure: those of the case, its class, its file and its
// thread. A test that is called `testAfterConnectionReset` must not excuse its own wrong answer.

#include <string>

#include "failed_cases.hpp"

namespace piccolo::programs {

// The message as the patterns of `outages` see it, with `*` in place of each such name.
std::string without_names(const FailedCase& failed);

}  // namespace piccolo::programs
