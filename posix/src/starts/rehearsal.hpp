#pragma once

// Computes a saved start: runs a program ahead of its run, in no time and without a trace.

#include <cstddef>

#include "starts/saved_start.hpp"

namespace piccolo::posix {

// The process has one thread, which has not run yet, and is unchanged afterwards. A right guess of
// `SavedProcess::modules` halves the work; the result does not depend on it.
SavedStart rehearse_start(Process& process, const StartWorld& world, std::size_t likely_modules);

}  // namespace piccolo::posix
