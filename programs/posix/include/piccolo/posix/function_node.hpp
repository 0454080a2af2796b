#pragma once

// Runs a function of this program as a process of the simulated kernel. It is for code that has
// its own event loop or threads, or that blocks:
//
//   sim.add_node(host, "server", posix::function_node([] { return run_server(7000); }));
//
// Each start loads this executable anew, initialises its static objects, and calls the function in
// place of `main`. So the function shares no memory with the world. It gets input from `arguments`
// and `environment`, and reports by its output and its result, which is the exit code. The limits
// of executable.hpp apply.
//
// If an assertion of GoogleTest, Catch2, doctest or Boost.Test fails in any of its threads or
// forked children, the run ends at once and fails `assertion`. The adapters are those of
// sim/check.hpp.

#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

// `how.path` is ignored. Throws `std::invalid_argument` if the function or piccolo::posix is in a
// shared library, and as `executable`. It also throws that if the program has a sanitizer other
// than UBSan, which in `build` refuses the world. A separate executable can have a sanitizer.
Program function_node(int (*function)(), Executable how = {});
Program function_node(int (*function)(int argc, char** argv), Executable how = {});

}  // namespace piccolo::posix
