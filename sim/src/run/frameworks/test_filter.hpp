#pragma once

// For each framework, the arguments that select one test. `arguments` are those of the program.

#include <span>
#include <string>
#include <vector>

#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {

std::vector<std::string> filter_of(const RunningTest& test, std::span<const std::string> arguments);

}  // namespace piccolo::sim
