#pragma once

#include <string>

#include "piccolo/core/env.hpp"

namespace piccolo::posix {

// Where the first threads of the host of this simulated process are, each after a newline.
std::string describe_threads(Env& env);

}  // namespace piccolo::posix
