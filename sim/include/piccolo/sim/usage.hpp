#pragma once

// Errors and exit codes, for programs that add their own commands to the command line.

#include <stdexcept>

namespace piccolo::sim {

inline constexpr int exit_passed = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_liveness = 3;  // only liveness failed: something did not happen
inline constexpr int exit_not_deterministic = 4;
inline constexpr int exit_internal = 5;
inline constexpr int exit_not_tested = 6;     // no seed failed, but something was not tested
inline constexpr int exit_interrupted = 130;  // by Ctrl-C or a signal, and no seed had failed

// Wrong usage or configuration. The text is one line that names the place and says how to fix it.
// The program prints it after the command's name and ends with `exit_usage`.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace piccolo::sim

#if __has_include("piccolo/compat/usage.hpp")
#include "piccolo/compat/usage.hpp"
#endif
