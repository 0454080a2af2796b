// What a run records about the programs' use of the network, to notice wrong addresses.

#include <string>
#include <utility>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

// The helpers of the world count as clients. Those that Piccolo adds later, such as a `ready`
// command, do not. A client on the host of a node only counts if there are no others.
void Simulation::Impl::watch_clients() {
  if (!policy.has_user_code()) return;
  const std::size_t count = the_world->process_count();
  std::set<ProcessId> clients;
  for (ProcessId each = 0; each < count; ++each) {
    if (each >= nodes || (count == nodes && output.is_client(each))) clients.insert(each);
  }
  if (!clients.empty()) connections_.emplace(*the_world, nodes, std::move(clients));
}

// Exit code 6 needs more evidence than a warning: nothing at all may have worked.
void Simulation::Impl::count_connection(RunTotals& totals) {
  if (!connections_ || !connections_->have_tried()) return;
  const std::optional<bool> is_met = connections_->have_succeeded();
  if (!facts.have_clients_worked) {
    if (is_met) (*is_met ? totals.runs_with_connection : totals.runs_without_connection) = 1;
    return;
  }
  const bool has_worked = facts.have_clients_worked() || connections_->has_datagram_arrived();
  if (!is_met && !has_worked) return;
  face.require_in_some_run(std::string(no_connection_complaint),
                           [met = has_worked || is_met.value_or(false)] { return met; });
}

void Simulation::Impl::listening(ProcessId process, const Endpoint& local) {
  addresses_.listening(process, local);
  if (connections_) connections_->listening(process, local);
}

void Simulation::Impl::connecting(ProcessId process, const Endpoint& remote) {
  used_network_ = true;
  if (connections_) connections_->connecting(process, remote);
}

void Simulation::Impl::connect_failed(ProcessId process, const Endpoint& remote,
                                      const std::error_code& /*error*/) {
  addresses_.connect_failed(remote);
  if (connections_) connections_->connect_failed(process, remote);
}

void Simulation::Impl::name_unknown(ProcessId process, std::string_view name) {
  addresses_.name_unknown(process, name);
  if (connections_) connections_->name_unknown(process);
}

void Simulation::Impl::connected(const StreamEnd& end) {
  if (connections_) connections_->opened(end.process);
}

void Simulation::Impl::accepted(const StreamEnd& end) {
  if (connections_) connections_->opened(end.process);
}

void Simulation::Impl::datagram_sent(ProcessId process, const Endpoint& /*from*/,
                                     const Endpoint& to, std::span<const std::byte> /*data*/) {
  used_network_ = true;
  if (connections_) connections_->datagram_sent(process, to);
}

void Simulation::Impl::datagram_received(ProcessId process, const Endpoint& from,
                                         const Endpoint& /*to*/,
                                         std::span<const std::byte> /*data*/) {
  if (connections_) connections_->datagram_received(process, from);
}

}  // namespace piccolo::sim
