#pragma once

// Which hosts have talked to each other, and the state of their connections.

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::programs {

inline std::string_view as_text(std::span<const std::byte> data) noexcept {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): bytes are characters
  return {reinterpret_cast<const char*>(data.data()), data.size()};
}

struct HostPair {
  HostId caller = 0;
  HostId server = 0;
  auto operator<=>(const HostPair&) const = default;
};

class Connections final : public Observer {
 public:
  struct Use {
    TimePoint first_request;
    TimePoint last_request;                 // a connect, a write of the caller, or a datagram
    std::optional<TimePoint> last_refusal;  // any connect that has failed
  };
  struct Connection {
    HostPair hosts;
    ProcessId caller = 0;
    TimePoint opened;
    TimePoint delivered;  // data that was written then has been read
    // By `Role`:
    std::array<std::int64_t, 2> unread{};  // of what that end has written
    std::array<TimePoint, 2> last_write{};
    std::array<bool, 2> is_open{};
    bool has_closed_end = false;
    // The beginning of what the caller has written since it last read.
    std::string request = {};
    TimePoint request_at = {};
  };
  // A process has found that a connection has ended, or has closed it without a reply.
  struct Break {
    HostPair hosts;
    TimePoint delivered;
    TimePoint at;
    bool has_lost_request = false;
  };

  // A node was killed during a request for which it had called another one.
  struct Interruption {
    HostId host = 0;
    TimePoint at;
  };

  explicit Connections(World& world) : world_(world) { world_.add_observer(*this); }

  // These hosts depend on each other without a connection, as through a volume.
  void join(HostId host) { joined_.insert(host); }
  bool is_joined(HostId host) const { return joined_.contains(host); }

  // The host, and all that it has exchanged data with so far, also through others.
  std::set<HostId> dependencies_of(HostId host) const;
  // The host, and all that it has called so far, also through others.
  std::set<HostId> servers_behind(HostId host) const;
  bool have_talked(HostId one, HostId other) const {
    return uses_.contains({one, other}) || uses_.contains({other, one});
  }
  std::optional<HostId> host_at(const Address& address) const;

  // These have nothing that stays within a host. An address that no host has counts as the caller.
  const std::map<HostPair, Use>& uses() const noexcept { return uses_; }
  const std::map<ConnectionId, Connection>& open() const noexcept { return open_; }
  const std::vector<Break>& breaks() const noexcept { return breaks_; }  // the latest last
  const std::vector<Interruption>& interruptions() const noexcept { return interruptions_; }
  // Whether, since that time, it has closed a connection whose server still worked on its request.
  bool has_given_up(ProcessId process, TimePoint since) const;

 private:
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void connected(const StreamEnd& end) override { opened(end); }
  void accepted(const StreamEnd& end) override { opened(end); }
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void stream_failed(const StreamEnd& end, const std::error_code& error) override;
  void closed(const StreamEnd& end) override;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> data) override;
  void process_ended(ProcessId process, bool killed) override;

  Use* use_of(ProcessId process, const Endpoint& remote);
  void opened(const StreamEnd& end);
  Connection* find(const StreamEnd& end);
  void note_break(const Connection& connection);

  World& world_;
  std::set<HostId> joined_;
  std::map<HostPair, Use> uses_;
  std::map<ConnectionId, Connection> open_;
  std::vector<Break> breaks_;
  std::vector<Interruption> interruptions_;
  std::map<ProcessId, TimePoint> gave_up_at_;
};

}  // namespace piccolo::programs
