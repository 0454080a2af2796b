#pragma once

// The invariants of a Piccolo cluster. They observe the boundary between program and kernel, and do
// not depend on the nodes' own reports:
//   stream_integrity     a program reads the data that the other end wrote, in order
//   echo                 a server writes back exactly the data that it read, in order
//   echo_complete        a server that read the end of its input echoes all of it before it closes
//   no_self_connection   no node connects to itself
//   one_stream_per_peer  no node has two outgoing streams to the same node
//   reconnect            after the last heal, every node exchanges an echo with every other in time
// `stream_integrity` checks the simulator, not the nodes.
// Every world also checks that nodes stop when requested, and that they leak nothing.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

// Bytes that one side has produced and the other has not confirmed yet.
class PendingBytes {
 public:
  void expect(std::span<const std::byte> bytes);
  // Removes the bytes from the front. Returns false if they differ from the expected ones.
  [[nodiscard]] bool confirm(std::span<const std::byte> bytes);
  std::size_t size() const noexcept { return bytes_.size() - confirmed_; }
  void clear() noexcept;  // keeps its memory

 private:
  // A vector with this allocator would not copy with memcpy.
  std::basic_string<char, std::char_traits<char>, block_pool::Allocator<char>> bytes_;
  std::size_t confirmed_ = 0;
};

// Counts the activity in a run.
struct ClusterCounts {
  std::uint64_t starts = 0;    // processes, including restarts
  std::uint64_t connects = 0;  // attempts
  std::uint64_t connected = 0;
  std::uint64_t refused = 0;
  std::uint64_t timed_out = 0;
  std::uint64_t round_trips = 0;  // echoed messages
  std::uint64_t bytes_echoed = 0;
  std::uint64_t streams_failed = 0;  // reset, timed out or broken while a node used them
};

class ClusterInvariants final : public Observer {
 public:
  // `message_bytes`: an exchange is complete when this many bytes have returned on one stream.
  ClusterInvariants(World& world, std::uint64_t message_bytes)
      : world_(world), message_bytes_(message_bytes) {}

  // From now on, each of these processes must exchange an echo with each other one (`reconnect`).
  void healed(const std::vector<ProcessId>& processes);
  bool all_connected() const noexcept { return missing_.empty(); }
  // Ordered pairs (from, to) of these processes that have had no exchange since the heal.
  const std::set<std::pair<ProcessId, ProcessId>>& unconnected_pairs() const noexcept {
    return missing_;
  }
  std::string describe_unconnected() const;

  const ClusterCounts& counts() const noexcept { return counts_; }

  void process_started(ProcessId process) override;
  void process_ended(ProcessId process, bool killed) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& code) override;
  void connected(const StreamEnd& end) override;
  void accepted(const StreamEnd& end) override;
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes) override;
  void stream_failed(const StreamEnd& end, const std::error_code& code) override;
  void closed(const StreamEnd& end) override;

#if __has_include("piccolo/compat/cluster_invariants.inc")
#include "piccolo/compat/cluster_invariants.inc"
#endif

 private:
  struct Watched {
    ProcessId client = 0;
    ProcessId server = 0;
    Endpoint target;
    PendingBytes to_server;
    PendingBytes to_client;
    PendingBytes to_echo;
    std::uint64_t returned = 0;  // bytes that the client has read
    bool client_open = false;
    bool server_open = false;
    bool connected = false;  // a paused client notices this later than the server
    bool accepted = false;
    bool counted = false;  // in `open_between_`
    bool server_saw_end = false;
    bool server_failed = false;
    bool since_heal = false;
  };

  // The entry of the stream. Creates one if there is none.
  Watched& watched(ConnectionId id);
  void forget(ConnectionId id);
  void both_ends_known(Watched& stream);
  void client_read(Watched& stream, std::span<const std::byte> bytes);
  void uncount(Watched& stream);
  void server_closed(const StreamEnd& end, const Watched& stream);
  void violated(std::string_view invariant, std::string detail);

  World& world_;
  std::uint64_t message_bytes_;
  bool healed_ = false;
  // Entries of closed streams are reused for later ones, including their memory.
  std::vector<Watched, block_pool::Allocator<Watched>> streams_;
  std::vector<std::size_t, block_pool::Allocator<std::size_t>> unused_;  // indices in `streams_`
  std::unordered_map<ConnectionId, std::size_t, std::hash<ConnectionId>, std::equal_to<>,
                     block_pool::Allocator<std::pair<const ConnectionId, std::size_t>>>
      entry_of_;
  // The entry that was looked up last. Most events concern the same stream as the one before.
  std::optional<std::pair<ConnectionId, std::size_t>> latest_;
  std::map<std::pair<ProcessId, ProcessId>, int> open_between_;
  std::set<std::pair<ProcessId, ProcessId>> missing_;
  std::set<ProcessId> killed_;
  ClusterCounts counts_;
};

}  // namespace piccolo::sim
