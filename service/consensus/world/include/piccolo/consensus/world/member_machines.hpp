#pragma once

// The members of a group with their supervisors, and what an administrator can do to them. Node N
// is process N on host N.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/consensus/world/consensus_checks.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class MemberMachines : public Observer {
 public:
  MemberMachines(Simulation& sim, ConsensusChecks& replicas) : sim_(sim), replicas_(replicas) {}

  std::size_t count() const noexcept { return nodes_.size(); }
  // Where the other members reach the node.
  const std::string& address(std::size_t node) const { return nodes_[node].address; }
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

  // Returns a condition for the time after the faults: whether the healthy nodes are too few, which
  // can change with the members. Call it in `build`. `sees_steps` says that the ledger is complete.
  Condition lacks_majority(bool sees_steps, bool has_administrator);
  // Whether the node is a member, or takes the place of one that has lost its files.
  bool gets_entries(std::size_t node) const;

 protected:
  // Adds the next node, on a host that exists already.
  void add_member(std::string address);
  void moved(std::size_t node, std::string address);
  // Kills the node at once, and starts it again with an empty directory. Call it in an action.
  void wipe(std::size_t node);
  // Called when the node's process has started.
  virtual void prepare(std::size_t /*node*/) {}
  // Runs the node. If a fault makes it fail, it is called again.
  virtual Task<Result<void>> run(Env& env, std::size_t node, store::StoreObserver* observer) = 0;

 private:
  struct Node {
    std::string address;
    bool must_delete_files = false;
    std::optional<Duration> starts_after = std::nullopt;  // its end
  };

  Task<void> supervise(Env& env, std::size_t node);
  bool could_lose_all_copies(std::size_t emptied) const;
  void later(Duration after, std::function<void(World&)> action);
  void connecting(ProcessId process, const Endpoint& remote) override;
  void process_ended(ProcessId process, bool killed) override;
  void process_asked_to_stop(ProcessId process) override;

  Simulation& sim_;
  ConsensusChecks& replicas_;
  std::deque<Node> nodes_;
  std::uint64_t connections_ = 0;
  std::uint64_t failures_ = 0;
  bool has_moves_ = false;
  bool is_over_ = false;
};

}  // namespace piccolo::sim
