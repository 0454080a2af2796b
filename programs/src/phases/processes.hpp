#pragma once

// The processes of a run, by their parts in it.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::programs {

struct RunProcesses {
  struct Node {
    ProcessId run = 0;
    std::optional<ProcessId> init = {};
    std::optional<ProcessId> ready = {};
    bool may_panic = true;
  };
  struct Client {
    ProcessId run = 0;
    bool must_succeed = false;
    std::string section = {};
    bool has_own_host = true;
  };

  std::vector<Node> nodes;
  std::vector<Client> clients;
  std::optional<ProcessId> setup;
  std::optional<ProcessId> final;
};

}  // namespace piccolo::programs
