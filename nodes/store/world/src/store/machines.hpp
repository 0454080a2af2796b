#pragma once

// The nodes of the store, each with its configuration. It follows hosts that get a new address.

#include <cstddef>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "piccolo/consensus/world/member_machines.hpp"
#include "piccolo/node/world/store_world.hpp"
#include "store/replicas.hpp"

namespace piccolo::sim {

class StoreMachines final : public MemberMachines {
 public:
  StoreMachines(Simulation& sim, StoreReplicas& replicas, StoreProgram program)
      : MemberMachines(sim, replicas), simulation_(sim), program_(std::move(program)) {}

  // `config` has the addresses of all nodes.
  void add_node(NodeConfig config);

  // Called before a node starts on a host that has a new address, with its updated configuration.
  using Moved = std::function<void(std::size_t node, NodeConfig& config)>;
  void after_move(Moved action) { after_move_.push_back(std::move(action)); }

 private:
  void prepare(std::size_t node) override;
  Task<Result<void>> run(Env& env, std::size_t node, store::StoreObserver* observer) override {
    return program_(env, configs_[node], observer);
  }

  Simulation& simulation_;
  const StoreProgram program_;
  std::deque<NodeConfig> configs_;
  std::vector<Moved> after_move_;
};

}  // namespace piccolo::sim
