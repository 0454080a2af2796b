#pragma once

// A program that computes forever never returns to the simulator. Outside of worker processes,
// only the end of this process can stop it.

#include <string>
#include <thread>

#include "piccolo/core/time.hpp"

namespace piccolo::programs {

// Prints the message to standard error and exits, unless it is destroyed before this process has
// used so much more CPU time.
class Watchdog {
 public:
  Watchdog(Duration limit, int exit_code, std::string message);

 private:
  std::jthread thread_;
};

}  // namespace piccolo::programs
