#pragma once

// What the scenario says about a system before any run, as far as the choice of a theme needs it.

#include "faults/suite_pass.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

struct SystemTraits {
  bool runs_programs = false;     // a seed is slow then, and a campaign has few
  bool has_network = true;        // its programs are on several hosts
  bool has_several_nodes = true;  // assumed for a C++ world
  bool has_untrusted_node = true;
  Duration recovery_timeout{0};  // 0 if it is not known
  bool has_restartable_node = true;
  const detail::SuitePass* pass = nullptr;  // of its test suite, if seeds may be paced by that
};

}  // namespace piccolo
