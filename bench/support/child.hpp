#pragma once

// Runs work in another program, as a baseline on the real kernel.

#include <string>
#include <vector>

#include "pair.hpp"

namespace piccolo::bench {

// CPU time of `program`, from its start to its end, on the fastest core. It must be in the same
// folder as this program, and print the number of completed items. Throws std::runtime_error if it
// cannot be started or fails.
Cost child_cost(const std::string& program, const std::vector<std::string>& words);

}  // namespace piccolo::bench
