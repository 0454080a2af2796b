#include "run/failed_connects.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>

namespace piccolo::sim {
namespace {

bool has_injected(const World& world, std::initializer_list<FaultKind> kinds) {
  return std::ranges::any_of(
      kinds, [&world](FaultKind kind) { return world.fault_counts()[kind].injected > 0; });
}

}  // namespace

void FailedConnects::listening(ProcessId server, const Endpoint& local) {
  const HostId host = world_.process_host(server);
  if (!listeners_.emplace(host, local).second) return;
  for (auto& [target, attempts] : attempts_) attempts.is_served |= accepts(host, local, target);
}

void FailedConnects::connecting(ProcessId client, const Endpoint& remote) {
  const Target target = target_of(client, remote, false);
  Attempts& attempts = begin_attempt(target);
  ++attempts.unfinished;
  for (const auto& [host, local] : listeners_) attempts.is_served |= accepts(host, local, target);
}

void FailedConnects::connect_failed(ProcessId client, const Endpoint& remote) {
  const auto found = attempts_.find(target_of(client, remote, false));
  if (found == attempts_.end()) return;  // the address has moved to another host since
  --found->second.unfinished;
  fail(found->second);
}

// Nothing reports that a datagram was lost, so it fails when it is sent.
void FailedConnects::datagram_sent(ProcessId client, const Endpoint& remote) {
  Attempts& attempts = begin_attempt(target_of(client, remote, true));
  look_for_datagram_sockets();
  fail(attempts);
}

void FailedConnects::look_for_datagram_sockets() {
  for (auto& [target, attempts] : attempts_) {
    if (target.is_of_datagrams && target.host && !attempts.is_served)
      attempts.is_served = std::ranges::count(world_.service_ports(*target.host), target.port) > 0;
  }
}

bool FailedConnects::were_prevented_by_faults() const {
  bool were_all_hidden = !has_unknown_name_;
  for (const auto& [target, attempts] : attempts_) {
    const bool has_met_fault =
        attempts.has_met_fault || (attempts.unfinished > 0 && has_any_fault());
    if (attempts.is_served && has_met_fault && !attempts.has_failed_alone) return true;
    were_all_hidden &= attempts.was_always_hidden && !listens_elsewhere(target);
  }
  return were_all_hidden;
}

bool FailedConnects::accepts(HostId host, const Endpoint& local, const Target& target) {
  const Address address = local.address.canonical();
  return !target.is_of_datagrams && target.host == host && target.port == local.port &&
         (address.is_unspecified() || address.is_loopback() == target.is_loopback);
}

FailedConnects::Target FailedConnects::target_of(ProcessId client, const Endpoint& remote,
                                                 bool is_of_datagrams) const {
  const Address address = remote.address.canonical();
  return {address.is_loopback() ? world_.process_host(client) : world_.host_at(address),
          remote.port, address.family(), address.is_loopback(), is_of_datagrams};
}

FailedConnects::Attempts& FailedConnects::begin_attempt(const Target& target) {
  Attempts& attempts = attempts_[target];
  attempts.was_always_hidden &= is_hidden(target);
  return attempts;
}

void FailedConnects::fail(Attempts& attempts) const {
  if (has_any_fault()) {
    attempts.has_met_fault = true;
  } else {
    attempts.has_failed_alone |= attempts.is_served;
  }
}

bool FailedConnects::has_any_fault() const {
  using enum FaultKind;
  constexpr std::array harmless{clock_step, clock_drift, duplicate, short_io, preempt, action};
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (std::ranges::count(harmless, kind) == 0 && has_injected(world_, {kind})) return true;
  }
  return false;
}

bool FailedConnects::may_be_misled(const Target& target) const {
  using enum FaultKind;
  return (!target.is_loopback && has_injected(world_, {names})) ||
         (!target.host && has_injected(world_, {dead_address, new_address}));
}

bool FailedConnects::is_hidden(const Target& target) const {
  using enum FaultKind;
  if (may_be_misled(target)) return true;
  for (ProcessId node = 0; node < nodes_; ++node) {
    if (world_.process_host(node) != target.host) continue;
    const bool is_held_up =
        world_.running(node)
            ? has_injected(world_, {pause, suspend, slow_disk, port_taken, no_descriptors})
            : has_any_fault();
    if (is_held_up) return true;
  }
  return false;
}

// Whether the servers that the client can have meant only listen on other ports or addresses.
bool FailedConnects::listens_elsewhere(const Target& target) const {
  if (target.is_of_datagrams) return false;
  bool has_listener = false;
  for (const auto& [host, local] : listeners_) {
    Target meant = target;
    if (may_be_misled(target)) meant.host = host;
    if (accepts(host, local, meant)) return false;
    has_listener |= meant.host == host;
  }
  return has_listener;
}

}  // namespace piccolo::sim
