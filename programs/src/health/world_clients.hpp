#pragma once

// Tells whether the clients of a C++ world have done anything. A client that catches its errors and
// keeps running prints no check if it never reaches its server, and so fails none. `WorkingClients`
// does the same for `piccolo run`, which knows more about its clients.

#include <cstddef>
#include <set>

#include "checks/checks.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

// Create it with `Simulation::keep`, once `build` has returned. The first processes are the nodes,
// and all others that exist then count as clients.
class WorldClients final : public Observer {
 public:
  WorldClients(World& world, const Checks& checks, std::size_t nodes)
      : checks_(checks), nodes_(nodes), end_(world.process_count()) {
    world.add_observer(*this);
  }

  // Whether a program has printed a check, or a client has exited with 0 of its own accord.
  bool has_result() const {
    for (ProcessId each = 0; each < end_; ++each) {
      if (checks_.has_reported(each)) return true;
    }
    return has_succeeded_;
  }

 private:
  void process_asked_to_stop(ProcessId process) override { stopping_.insert(process); }
  void program_exited(ProcessId process, int code) override {
    const bool is_client = process >= nodes_ && process < end_;
    has_succeeded_ |= code == 0 && is_client && !stopping_.contains(process);
  }

  const Checks& checks_;
  const std::size_t nodes_;
  const std::size_t end_;
  std::set<ProcessId> stopping_;
  bool has_succeeded_ = false;
};

}  // namespace piccolo::programs
