#include "run/client_connections.hpp"

#include <algorithm>

namespace piccolo::sim {

void ClientConnections::listening(ProcessId process, const Endpoint& local) {
  if (!has_connected_) failures_.listening(process, local);
}

void ClientConnections::connecting(ProcessId process, const Endpoint& remote) {
  if (is_recorded(process)) failures_.connecting(process, remote);
}

void ClientConnections::connect_failed(ProcessId process, const Endpoint& remote) {
  if (is_recorded(process)) failures_.connect_failed(process, remote);
}

void ClientConnections::name_unknown(ProcessId process) {
  if (clients_.contains(process)) failures_.name_unknown();
}

// Datagrams on the loopback do not count, because name lookups use it.
void ClientConnections::datagram_sent(ProcessId process, const Endpoint& to) {
  if (is_recorded(process) && !to.address.canonical().is_loopback())
    failures_.datagram_sent(process, to);
}

void ClientConnections::datagram_received(ProcessId process, const Endpoint& from) {
  const Address sender = from.address.canonical();
  if (has_connected_ || sender.is_loopback()) return;
  has_datagram_arrived_ = true;
  has_connected_ = std::ranges::any_of(clients_, [&](ProcessId client) {
    return client == process ||
           world_.host_address(world_.process_host(client), sender.family()) == sender;
  });
}

std::optional<bool> ClientConnections::have_succeeded() const {
  if (has_connected_) return true;
  return failures_.were_prevented_by_faults() ? std::nullopt : std::optional(false);
}

}  // namespace piccolo::sim
