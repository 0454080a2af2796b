#pragma once

// What a world has declared about its processes, for aimed faults.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "piccolo/net_sim/observer.hpp"

namespace piccolo {

struct Cast {
  struct NamedRole {
    std::string name;
    std::function<std::vector<ProcessId>()> holders;
  };

  std::vector<NamedRole> roles;
  std::map<ProcessId, std::function<void()>> upgrades;  // each switches the version of its node
  std::map<ProcessId, std::vector<ProcessId>> actions;  // the helpers of each node
  std::vector<ProcessId> trusted;                       // see trusted_nodes.hpp
  std::vector<ProcessId> not_durable;                   // see `RunPolicy`
  std::vector<ProcessId> unstoppable;                   // see `RunPolicy`
};

}  // namespace piccolo
