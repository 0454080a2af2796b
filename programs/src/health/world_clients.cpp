#include "world_clients.hpp"

#include <utility>

namespace piccolo::programs {

WorldClients::WorldClients(sim::Simulation& simulation, const Checks& checks, std::size_t nodes)
    : simulation_(simulation),
      checks_(checks),
      nodes_(nodes),
      end_(simulation.world().process_count()) {
  simulation_.world().add_observer(*this);
}

bool WorldClients::has_result() const {
  for (ProcessId each = 0; each < end_; ++each) {
    if (checks_.has_reported(each)) return true;
  }
  return has_succeeded_;
}

// Only the runs in which a client wants a connection can show that it never gets one.
void WorldClients::tried(ProcessId process) {
  if (!is_client(process) || std::exchange(has_tried_, true)) return;
  simulation_.require_in_some_run(
      "the clients got nowhere: no connection succeeded; check the host and port, and that the "
      "server listens on all addresses, not only on 127.0.0.1",
      [this] { return has_connected_ || has_result(); });
}

// Datagrams on the loopback do not count, because name lookups use it.
void WorldClients::datagram_sent(ProcessId process, const Endpoint& /*from*/, const Endpoint& to,
                                 std::span<const std::byte> /*data*/) {
  if (!to.address.canonical().is_loopback()) tried(process);
}

void WorldClients::datagram_received(ProcessId /*process*/, const Endpoint& from,
                                     const Endpoint& /*to*/, std::span<const std::byte> /*data*/) {
  has_connected_ |= !from.address.canonical().is_loopback();
}

void WorldClients::process_asked_to_stop(ProcessId process) { stopping_.insert(process); }

void WorldClients::program_exited(ProcessId process, int code) {
  has_succeeded_ |= code == 0 && is_client(process) && !stopping_.contains(process);
}

}  // namespace piccolo::programs
