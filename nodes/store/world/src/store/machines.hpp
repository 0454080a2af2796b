#pragma once

// The nodes of the store with their supervisors, and what an administrator can do to them. Node N
// is process N on host N.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/node/world/store_world.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/replicas.hpp"

namespace piccolo::sim {

class StoreMachines final : public Observer {
 public:
  StoreMachines(Simulation& sim, StoreReplicas& replicas, StoreProgram program);

  // `config` has the addresses of all nodes.
  void add_node(NodeConfig config);

  // Called before a node starts on a host that has a new address, with its updated configuration.
  using Moved = std::function<void(std::size_t node, NodeConfig& config)>;
  void after_move(Moved action) { after_move_.push_back(std::move(action)); }

  std::size_t count() const noexcept { return nodes_.size(); }
  const std::string& address(std::size_t node) const {
    return nodes_[node].address;
  }  // for members
  // Those that have recovered, once the faults have ended.
  std::vector<std::size_t> healthy() const;
  // So far: attempts of nodes to connect, and nodes that have ended with an error.
  std::uint64_t connections() const noexcept { return connections_; }
  std::uint64_t failures() const noexcept { return failures_; }
  // Whether the address of a node in `hosts` has changed.
  bool has_moves() const noexcept { return has_moves_; }
  // The run is stopping all programs.
  bool is_over() const noexcept { return is_over_; }

  // These take effect after the current event.
  void restart(std::size_t node, Duration pause);  // SIGTERM, and a start `pause` after its end
  void kill(std::size_t node);                     // it stays down
  void start(std::size_t node);
  void inject(const LastingFault& fault, Duration time);
  // Restarts the node with an empty directory, unless the others would have no majority then.
  void replace(std::size_t node);

 private:
  struct Node {
    NodeConfig config;
    std::string address;
    bool must_delete_files = false;
    std::optional<Duration> starts_after = std::nullopt;  // its end
  };

  Task<void> supervise(Env& env, std::size_t node);
  void follow_move(std::size_t node);
  bool could_lose_all_copies(std::size_t emptied) const;
  void later(Duration after, std::function<void(World&)> action);
  void connecting(ProcessId process, const Endpoint& remote) override;
  void process_ended(ProcessId process, bool killed) override;
  void process_asked_to_stop(ProcessId process) override;

  Simulation& sim_;
  StoreReplicas& replicas_;
  const StoreProgram program_;
  std::deque<Node> nodes_;
  std::vector<Moved> after_move_;
  std::uint64_t connections_ = 0;
  std::uint64_t failures_ = 0;
  bool has_moves_ = false;
  bool is_over_ = false;
};

}  // namespace piccolo::sim
