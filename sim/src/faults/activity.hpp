#pragma once

// What the programs of a run do, as far as faults need it: the links and files that they use, the
// busiest node, and the steps and probes that every program has without asking.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "faults/suite_pass.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/fault.hpp"

namespace piccolo {

class Activity final : public Observer {
 public:
  class Listener {
   public:
    // One of steps.hpp.
    virtual void made_step(ProcessId process, std::string_view name) = 0;
    // A call or a reply on this stream, whose other end is on the host `peer`.
    virtual void used_stream(const StreamEnd& end, HostId peer, std::string_view name) = 0;
    // An operation on a file or a log line, which the process has now had `count` times.
    virtual void passed(ProcessId process, std::string_view probe, std::uint64_t count) = 0;

   protected:
    ~Listener() = default;
  };

  // Watches the nodes and clients of the scene. The world must not run after this is destroyed.
  void watch(World& world, const FaultScene& scene);
  void report_to(Listener& listener) noexcept { listener_ = &listener; }
  // Appends each request that it reports. The world must not run after the list is destroyed.
  void list_requests_in(std::vector<detail::ServedRequest>& list) noexcept { requests_ = &list; }
  // Calls are frequent, so they are only steps after this.
  void report_calls() noexcept { reports_calls_ = true; }
  // The calls or the replies from one host to another, since both this and `report_to`.
  std::uint64_t steps_on_link(Role role, HostId from, HostId to) const;

  // Sets `used_links` and `used_files`.
  void describe(FaultScene& scene) const;
  // The running nodes that have received the most messages lately: one, unless there is a tie.
  std::vector<ProcessId> busiest() const;
  std::vector<ProcessId> clients() const;
  // A process is not pausable while a check depends on when it acts.
  void set_pausable(ProcessId process, bool is_pausable) noexcept {
    if (process < programs_.size()) programs_[process].is_pausable = is_pausable;
  }
  bool is_pausable(ProcessId process) const { return programs_.at(process).is_pausable; }
  std::uint64_t replies_to_clients() const noexcept { return replies_to_clients_; }

  void process_started(ProcessId process) override;
  void connect_failed(ProcessId process, const Endpoint&, const std::error_code&) override;
  void connected(const StreamEnd& end) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void stream_failed(const StreamEnd& end, const std::error_code&) override;
  void closed(const StreamEnd& end) override;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte>) override;
  void datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                         std::span<const std::byte>) override;
  void storage_begun(ProcessId process, const StorageRequest& request) override;
  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& error) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;

 private:
  struct Program {
    HostId host = 0;
    std::uint32_t starts = 0;
    TimePoint started_at;
    bool is_recovering = false;  // it was restarted, and has not replied since
    bool has_unsynced_data = false;
    bool has_lost_stream = false;
    bool is_pausable = true;
    std::uint64_t writes = 0;
    std::uint64_t written_bytes = 0;
    std::uint64_t load = 0;  // received messages; halves in each period
    std::int64_t load_period = 0;
  };
  struct Stream {
    HostId peer = 0;
    bool is_unanswered = false;
  };

  bool is_node(ProcessId process) const noexcept { return process < nodes_; }
  bool is_client_host(HostId host) const noexcept { return host >= node_hosts_ && host < hosts_; }
  HostId host_of(const Endpoint& remote, ProcessId process) const;
  Stream& stream_of(const StreamEnd& end);
  void set_unsynced(Program& program, bool is_unsynced) noexcept;
  void use_link(HostId from, HostId to);
  void count_message(ProcessId process, HostId from);
  std::uint64_t load_of(const Program& program) const noexcept;
  void request(ProcessId process, HostId from);
  void reply(ProcessId process, HostId to, const StreamEnd* end = nullptr);
  void stream_step(const StreamEnd& end, HostId peer, std::string_view name);
  void step(ProcessId process, std::string_view name) const;
  void probe(ProcessId process, const std::string& name);

  World* world_ = nullptr;
  Listener* listener_ = nullptr;
  std::vector<detail::ServedRequest>* requests_ = nullptr;
  std::size_t nodes_ = 0;
  std::size_t node_hosts_ = 0;
  std::size_t hosts_ = 0;                                      // without those of helpers
  std::vector<Program> programs_;                              // nodes, then clients
  using KeyedStream = std::pair<const std::uint64_t, Stream>;  // by connection and role
  std::unordered_map<std::uint64_t, Stream, std::hash<std::uint64_t>, std::equal_to<>,
                     block_pool::Allocator<KeyedStream>>
      streams_;
  KeyedStream* latest_ = nullptr;             // most events concern the same stream
  std::vector<std::vector<HostId>> callees_;  // of each host, sorted
  std::set<std::pair<HostId, std::string>> files_;
  std::unordered_map<std::uint64_t, std::uint64_t> probe_counts_;  // by process and name
  std::map<std::tuple<Role, HostId, HostId>, std::uint64_t> steps_on_links_;
  bool reports_calls_ = false;
  std::uint64_t replies_to_clients_ = 0;
  std::size_t unsynced_programs_ = 0;
};

}  // namespace piccolo
