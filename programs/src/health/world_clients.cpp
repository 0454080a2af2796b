#include "world_clients.hpp"

#include "run/run_facts.hpp"

namespace piccolo::programs {

WorldClients::WorldClients(sim::Simulation& simulation, const Checks& checks, std::size_t nodes)
    : simulation_(simulation),
      checks_(checks),
      nodes_(nodes),
      end_(simulation.world().process_count()),
      failures_(simulation.world(), nodes) {
  simulation_.world().add_observer(*this);
  simulation_.facts().add_requirements = [this] { require_connection(); };
}

bool WorldClients::has_result() const {
  for (ProcessId each = 0; each < end_; ++each) {
    if (checks_.has_reported(each)) return true;
  }
  return has_succeeded_;
}

// Only a run in which a client wants a connection, and no fault prevents it, can show that the
// client never gets one.
void WorldClients::require_connection() {
  const bool is_met = has_connected_ || has_result();
  if (!failures_.has_any() || (!is_met && failures_.were_prevented_by_faults())) return;
  simulation_.require_in_some_run(
      "the clients got nowhere: no connection succeeded; check the host and port, and that the "
      "server listens on all addresses, not only on 127.0.0.1",
      [is_met] { return is_met; });
}

void WorldClients::listening(ProcessId process, const Endpoint& local) {
  if (!has_connected_) failures_.listening(process, local);
}

void WorldClients::connecting(ProcessId process, const Endpoint& remote) {
  if (is_recorded(process)) failures_.connecting(process, remote);
}

void WorldClients::connect_failed(ProcessId process, const Endpoint& remote,
                                  const std::error_code& /*error*/) {
  if (is_recorded(process)) failures_.connect_failed(process, remote);
}

void WorldClients::name_unknown(ProcessId process, std::string_view /*name*/) {
  if (is_client(process)) failures_.name_unknown();
}

void WorldClients::settled() {
  if (!has_connected_) failures_.look_for_datagram_sockets();
}

// Datagrams on the loopback do not count, because name lookups use it.
void WorldClients::datagram_sent(ProcessId process, const Endpoint& /*from*/, const Endpoint& to,
                                 std::span<const std::byte> /*data*/) {
  if (is_recorded(process) && !to.address.canonical().is_loopback())
    failures_.datagram_sent(process, to);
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
