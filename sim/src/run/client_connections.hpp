#pragma once

// Notices if the clients of a C++ world try to connect, but never succeed. A client that ignores
// its errors then gives the checks nothing to judge, and every seed passes. `piccolo run` knows
// more about its clients, and has its own rules.

#include <cstddef>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "piccolo/net_sim/world.hpp"
#include "run/failed_connects.hpp"

namespace piccolo::sim {

inline constexpr std::string_view no_connection_complaint =
    "the clients got nowhere: no connection succeeded; check the host and port, and that the "
    "server listens on all addresses, not only on 127.0.0.1";

class ClientConnections {
 public:
  // The first `nodes` processes run on the hosts of nodes. The world must outlive this.
  ClientConnections(const World& world, std::size_t nodes, std::set<ProcessId> clients) noexcept
      : world_(world), clients_(std::move(clients)), failures_(world, nodes) {}

  // The events of `Observer`.
  void listening(ProcessId process, const Endpoint& local);
  void connecting(ProcessId process, const Endpoint& remote);
  void connect_failed(ProcessId process, const Endpoint& remote);
  void name_unknown(ProcessId process);
  void opened(ProcessId process) { has_connected_ = has_connected_ || clients_.contains(process); }
  void datagram_sent(ProcessId process, const Endpoint& to);
  void datagram_received(ProcessId process, const Endpoint& from);
  void settled() {
    if (!has_connected_) failures_.look_for_datagram_sockets();
  }

  // Whether any program has received a datagram from another host.
  bool has_datagram_arrived() const noexcept { return has_datagram_arrived_; }
  bool have_tried() const noexcept { return failures_.has_any(); }
  // Whether the clients have reached a server. It is empty if faults may have prevented that.
  std::optional<bool> have_succeeded() const;

 private:
  // After a connection has succeeded, it only matters that a client has tried at all.
  bool is_recorded(ProcessId process) const {
    return !(has_connected_ && failures_.has_any()) && clients_.contains(process);
  }

  const World& world_;
  std::set<ProcessId> clients_;
  FailedConnects failures_;
  bool has_connected_ = false;
  bool has_datagram_arrived_ = false;
};

}  // namespace piccolo::sim
