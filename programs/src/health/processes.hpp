#pragma once

// The processes of a run, by their parts in it.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// Whether the client has declared its results or its outages. Seeds can be paced by its requests.
inline bool is_test_suite(const sim::ProgramSection& client) noexcept {
  return client.must_succeed && (client.outages || !client.results.empty());
}

struct RunProcesses {
  struct Node {
    ProcessId run = 0;
    const sim::ProgramSection* section = nullptr;
    std::optional<ProcessId> init = {};
    std::optional<ProcessId> ready = {};
  };
  struct Client {
    ProcessId run = 0;
    bool must_succeed = false;
    std::string section = {};
    bool has_own_host = true;
    bool ends_by_itself = false;  // soon after the faults, so it is only stopped if it is late
    const sim::ProgramSection* keys = nullptr;                        // null for test commands
    std::shared_ptr<posix::Executable::Steering> steering = nullptr;  // of a test suite
  };

  std::vector<Node> nodes;
  // These start with the nodes, but no fault is aimed at them: jobs, and the main programs of
  // clients that have test commands.
  std::vector<Node> companions;
  std::vector<Client> clients;
  std::optional<ProcessId> setup;
  std::optional<ProcessId> final;

  bool has_images() const {
    return std::ranges::any_of(
        nodes, [](const Node& each) { return static_cast<bool>(each.section->container.image); });
  }
};

}  // namespace piccolo::programs
