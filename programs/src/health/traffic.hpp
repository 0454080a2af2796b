#pragma once

// What each program has exchanged with other hosts. It shows whether a program works, even if it
// prints nothing.

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::programs {

struct ProgramTraffic {
  struct Start {
    bool is_listening = false;
    bool has_served = false;  // it has accepted a connection or received a datagram
    bool has_failed_to_connect = false;
    std::set<Address> peers;                 // that it has tried to reach
    std::optional<TimePoint> waiting_since;  // for a connection, or the reply to its last request
  };

  Start start;             // since its last start
  bool has_tried = false;  // to reach a peer
  bool has_reached_peer = false;
  std::uint64_t replies = 0;  // reads that followed a write
};

// Create it before the observers that read it.
class Traffic final : public Observer {
 public:
  explicit Traffic(World& world);

  const ProgramTraffic& of(ProcessId process) const { return programs_.at(process); }

 private:
  void process_started(ProcessId /*process*/) override { programs_.resize(world_.process_count()); }
  void program_started(ProcessId process) override { programs_[process].start = {}; }
  void listening(ProcessId process, const Endpoint& local) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void name_unknown(ProcessId process, std::string_view name) override;
  void connected(const StreamEnd& end) override;
  void accepted(const StreamEnd& end) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> data) override;
  void datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                         std::span<const std::byte> data) override;

  void received(ProcessId process);

  World& world_;
  std::vector<ProgramTraffic> programs_;
};

}  // namespace piccolo::programs
