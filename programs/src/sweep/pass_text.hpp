#pragma once

// The suites are measured in a worker process, which can only return a text.

#include <string>

#include "faults/suite_pass.hpp"

namespace piccolo::programs {

std::string text_of_pass(const piccolo::detail::SuitePass& pass);
// The sweeps of the result have no schedule yet.
piccolo::detail::SuitePass pass_in(const std::string& text);

}  // namespace piccolo::programs
