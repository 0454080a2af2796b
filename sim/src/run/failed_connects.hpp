#pragma once

// Tells whether faults have kept the clients of a C++ world from their server, or whether they
// would not have reached it anyway. A fault alone does not decide that, because nearly every run
// has some. So this records where the clients have tried to connect and where servers have
// listened, and compares the two after the run.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

class FailedConnects {
 public:
  // The first `nodes` processes are the nodes.
  FailedConnects(const World& world, std::size_t nodes) noexcept : world_(world), nodes_(nodes) {}

  void listening(ProcessId server, const Endpoint& local);
  void connecting(ProcessId client, const Endpoint& remote);
  void connect_failed(ProcessId client, const Endpoint& remote);
  void datagram_sent(ProcessId client, const Endpoint& remote);
  void name_unknown() noexcept { has_unknown_name_ = true; }
  // No event announces a datagram socket, so call this whenever a program has run.
  void look_for_datagram_sockets();

  bool has_any() const noexcept { return has_unknown_name_ || !attempts_.empty(); }
  // For a run in which no connection has succeeded.
  bool were_prevented_by_faults() const;

 private:
  struct Target {
    std::optional<HostId> host;  // none if no host has the address
    std::uint16_t port = 0;
    Address::Family family = Address::Family::v4;
    bool is_loopback = false;
    bool is_of_datagrams = false;
    auto operator<=>(const Target&) const = default;
  };
  struct Attempts {
    int unfinished = 0;             // still waiting, or given up by the client
    bool is_served = false;         // a server has listened there at some time
    bool has_met_fault = false;     // one has failed after a fault began
    bool has_failed_alone = false;  // one has failed before any fault, although it was served
    // At each attempt, a fault can have kept the server from listening or the client from learning
    // its address.
    bool was_always_hidden = true;
  };

  static bool accepts(HostId host, const Endpoint& local, const Target& target);
  Target target_of(ProcessId client, const Endpoint& remote, bool is_of_datagrams) const;
  Attempts& begin_attempt(const Target& target);
  void fail(Attempts& attempts) const;
  bool has_any_fault() const;
  // Whether a fault can have given the client another address than that of its server.
  bool may_be_misled(const Target& target) const;
  bool is_hidden(const Target& target) const;
  bool listens_elsewhere(const Target& target) const;

  const World& world_;
  const std::size_t nodes_;
  std::set<std::pair<HostId, Endpoint>> listeners_;
  std::map<Target, Attempts> attempts_;
  bool has_unknown_name_ = false;
};

}  // namespace piccolo::sim
