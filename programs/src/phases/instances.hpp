#pragma once

// The processes that the sections of piccolo.toml stand for.

#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// A section on one of its hosts.
struct Instance {
  const sim::ProgramSection* section;
  std::string name;
  std::string host;
  std::size_t index;  // from 1
};

// A mistake of the user, in one line with the place and the fix.
struct CannotStart : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Including jobs.
std::vector<Instance> node_instances(const sim::Programs& programs);
// Those on the hosts of nodes come first. If there are more than hosts, they take them in turn.
std::vector<Instance> client_instances(const sim::Programs& programs);

}  // namespace piccolo::programs
