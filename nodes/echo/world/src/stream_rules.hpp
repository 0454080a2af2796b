#pragma once

// Checks from outside that nodes use their streams as configured, with both sides of each bound:
//   idle_close        a stream without traffic is closed in time
//   early_close       a node gives up a stream only after its time-out, or to make room
//   message_count     a node sends as many messages on a stream as configured
//   connection_limit  a node keeps at most `connections_max` accepted streams

#include <cstdint>
#include <functional>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class StreamRules final : public Observer {
 public:
  // Create it after all nodes have been added.
  StreamRules(Simulation& sim, const TimingConfig& timing, const LimitsConfig& limits);

  void process_started(ProcessId process) override { nodes_[process].is_ending = false; }
  void process_asked_to_stop(ProcessId process) override { nodes_[process].is_ending = true; }
  void process_ended(ProcessId process, bool killed) override;
  void connecting(ProcessId process, const Endpoint& remote) override {
    nodes_[process].connects_began[remote] = world_.now();
  }
  void connected(const StreamEnd& end) override { open(end); }
  void accepted(const StreamEnd& end) override;
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) override;
  void stream_failed(const StreamEnd& end, const std::error_code& code) override;
  void closed(const StreamEnd& end) override;

 private:
  struct OpenEnd {
    ProcessId process = 0;
    TimePoint used;          // the last traffic
    TimePoint wait_began;    // a server's last read; the end of a client's last complete echo
    std::uint64_t hups = 0;  // injected in the whole world before it was opened
    std::uint64_t read = 0;
    std::uint64_t written = 0;
    bool has_ended = false;  // the node has seen an error or the end of its input
  };
  struct Node {
    bool is_ending = false;
    std::uint32_t accepted = 0;                    // open now
    std::uint32_t evictions = 0;                   // streams that it may close to make room
    TimePoint crowded_since;                       // if `accepted` is above the limit
    std::map<Endpoint, TimePoint> connects_began;  // the last one to each peer
  };

  static std::uint64_t key(ConnectionId connection, Role role) {
    return (2 * connection) + static_cast<std::uint64_t>(role);
  }
  OpenEnd* find(ConnectionId connection, Role role);
  std::uint64_t hups() const { return world_.fault_counts()[FaultKind::hup].injected; }
  void open(const StreamEnd& end);
  void check_limit(ProcessId process);
  void check_shutdown(const OpenEnd& client, const Endpoint& server);
  bool may_have_timed_out(const StreamEnd& client) const;
  void check_not_early(const StreamEnd& end, const OpenEnd& stream);
  void check_not_late(const StreamEnd& end, const OpenEnd& stream);

  Simulation& sim_;
  World& world_;
  TimingConfig timing_;
  LimitsConfig limits_;
  std::uint64_t stream_bytes_;  // of all messages on one stream
  std::vector<Node> nodes_;
  std::unordered_map<std::uint64_t, OpenEnd, std::hash<std::uint64_t>, std::equal_to<>,
                     block_pool::Allocator<std::pair<const std::uint64_t, OpenEnd>>>
      ends_;
  std::pair<const std::uint64_t, OpenEnd>* latest_ = nullptr;  // most events concern the same end
};

}  // namespace piccolo::sim
