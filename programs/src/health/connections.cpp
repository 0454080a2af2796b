#include "connections.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::programs {

std::set<HostId> Connections::dependencies_of(HostId host) const {
  std::set<HostId> found{host};
  for (std::size_t before = 0; before < found.size();) {
    before = found.size();
    for (const auto& [hosts, use] : uses_) {
      if (found.contains(hosts.caller) || found.contains(hosts.server))
        found.insert({hosts.caller, hosts.server});
    }
    if (std::ranges::any_of(joined_, [&found](HostId each) { return found.contains(each); }))
      found.insert(joined_.begin(), joined_.end());
  }
  return found;
}

std::set<HostId> Connections::servers_behind(HostId host) const {
  std::set<HostId> found{host};
  for (std::size_t before = 0; before < found.size();) {
    before = found.size();
    for (const auto& [hosts, use] : uses_) {
      if (found.contains(hosts.caller)) found.insert(hosts.server);
    }
  }
  return found;
}

bool Connections::has_given_up(ProcessId process, TimePoint since) const {
  const auto found = gave_up_at_.find(process);
  return found != gave_up_at_.end() && found->second > since;
}

std::optional<HostId> Connections::host_at(const Address& address) const {
  const Address wanted = address.canonical();
  for (HostId host = 0; host < world_.host_count(); ++host) {
    if (world_.host_address(host, wanted.family()) == wanted) return host;
  }
  return std::nullopt;
}

Connections::Use* Connections::use_of(ProcessId process, const Endpoint& remote) {
  const HostId caller = world_.process_host(process);
  const std::optional<HostId> server = host_at(remote.address);
  if (remote.address.canonical().is_loopback() || server == caller) return nullptr;
  return &uses_.try_emplace({caller, server.value_or(caller)}, world_.now()).first->second;
}

void Connections::connecting(ProcessId process, const Endpoint& remote) {
  if (Use* const use = use_of(process, remote)) use->last_request = world_.now();
}

void Connections::connect_failed(ProcessId process, const Endpoint& remote,
                                 const std::error_code& /*error*/) {
  if (Use* const use = use_of(process, remote)) use->last_refusal = world_.now();
}

void Connections::datagram_sent(ProcessId process, const Endpoint& /*from*/, const Endpoint& to,
                                std::span<const std::byte> /*data*/) {
  connecting(process, to);
}

void Connections::opened(const StreamEnd& end) {
  const HostId own = world_.process_host(end.process);
  const std::optional<HostId> other = host_at(end.remote.address);
  if (!other || other == own) return;
  const bool is_caller = end.role == Role::client;
  const HostPair hosts = is_caller ? HostPair{own, *other} : HostPair{*other, own};
  const TimePoint now = world_.now();
  Connection& connection = open_.try_emplace(end.connection, hosts, 0, now, now).first->second;
  connection.is_open.at(std::to_underlying(end.role)) = true;
  if (is_caller) connection.caller = end.process;
}

Connections::Connection* Connections::find(const StreamEnd& end) {
  const auto found = open_.find(end.connection);
  return found == open_.end() ? nullptr : &found->second;
}

void Connections::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  constexpr std::size_t request_bytes_max = 1024;
  Connection* const connection = find(end);
  if (connection == nullptr) return;
  connection->unread.at(std::to_underlying(end.role)) += std::ssize(data);
  connection->last_write.at(std::to_underlying(end.role)) = world_.now();
  if (end.role != Role::client) return;
  uses_[connection->hosts].last_request = world_.now();
  std::string& request = connection->request;
  if (request.empty()) connection->request_at = world_.now();
  request += as_text(data.first(std::min(data.size(), request_bytes_max - request.size())));
}

void Connections::read(const StreamEnd& end, std::span<const std::byte> data) {
  Connection* const connection = find(end);
  if (connection == nullptr) return;
  if (data.empty()) return note_break(*connection);
  const std::size_t writer = end.role == Role::client ? 1 : 0;
  connection->unread.at(writer) -= std::ssize(data);
  if (connection->unread.at(writer) <= 0)
    connection->delivered = std::max(connection->delivered, connection->last_write.at(writer));
  if (end.role == Role::client) connection->request.clear();
}

void Connections::stream_failed(const StreamEnd& end, const std::error_code& /*error*/) {
  if (const Connection* const connection = find(end)) note_break(*connection);
}

void Connections::closed(const StreamEnd& end) {
  Connection* const connection = find(end);
  if (connection == nullptr) return;
  if (end.role == Role::client && !connection->request.empty()) {
    note_break(*connection);
    const bool is_at_work = connection->unread[0] == 0 && connection->unread[1] == 0;
    if (is_at_work && !connection->has_closed_end) gave_up_at_[end.process] = world_.now();
  }
  connection->is_open.at(std::to_underlying(end.role)) = false;
  connection->has_closed_end = true;
  if (std::ranges::count(connection->is_open, true) == 0) open_.erase(end.connection);
}

void Connections::process_ended(ProcessId process, bool killed) {
  if (!killed) return;
  const HostId host = world_.process_host(process);
  const auto has_called_for = [&](const auto& entry) {
    const Connection& served = entry.second;
    return served.hosts.server == host && !served.request.empty() &&
           std::ranges::any_of(uses_, [&](const auto& use) {
             return use.first.caller == host && use.second.last_request >= served.request_at;
           });
  };
  if (std::ranges::any_of(open_, has_called_for)) interruptions_.push_back({host, world_.now()});
}

void Connections::note_break(const Connection& connection) {
  breaks_.push_back(
      {connection.hosts, connection.delivered, world_.now(), !connection.request.empty()});
}

}  // namespace piccolo::programs
