#include "run/client_connections.hpp"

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

void ClientConnections::datagram_received(const Endpoint& from) {
  has_connected_ = has_connected_ || !from.address.canonical().is_loopback();
}

std::optional<bool> ClientConnections::have_succeeded(bool have_worked) const {
  if (!failures_.has_any()) return std::nullopt;
  if (has_connected_ || have_worked) return true;
  return failures_.were_prevented_by_faults() ? std::nullopt : std::optional(false);
}

}  // namespace piccolo::sim
