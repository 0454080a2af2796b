#include <algorithm>
#include <utility>

#include "ports.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

template <class Test>
bool any_stream_on(const Host& host, std::uint16_t port, Test test) {
  for (auto at = host.streams.lower_bound({port, Endpoint(), Address()});
       at != host.streams.end() && at->first.local_port == port; ++at) {
    if (test(*at->second)) return true;
  }
  return false;
}

bool taken(const Host& host, const Binding& wanted) {
  const auto [first, last] = host.listeners.equal_range(wanted.endpoint.port);
  for (auto at = first; at != last; ++at) {
    if (conflict(at->second->bound(), wanted)) return true;
  }
  // A listener cannot share the port of an outgoing connection: inet_csk_bind_conflict().
  return any_stream_on(host, wanted.endpoint.port, [&](const TcpEnd& end) {
    return end.role() == Role::client && overlap({end.local_endpoint()}, wanted);
  });
}

// Whether a connection still uses the port, even if only in TIME_WAIT.
bool lingers(const Host& host, const Binding& wanted) {
  return any_stream_on(host, wanted.endpoint.port,
                       [&](const TcpEnd& end) { return overlap({end.local_endpoint()}, wanted); });
}

// __inet_hash_connect(): outgoing connections can share a port if their remote endpoints differ.
// They share it neither with a socket that has bound it nor with connections accepted on it.
bool may_connect(const Host& host, const Endpoint& local, const Endpoint& remote) {
  if (host.listeners.contains(local.port) || host.taken_ports.contains(local.port)) return false;
  return !any_stream_on(host, local.port, [&](const TcpEnd& end) {
    if (end.role() == Role::server) return true;
    return end.remote_endpoint() == remote && end.local_endpoint() == local &&
           !end.may_be_replaced();
  });
}

}  // namespace

bool bind_conflicts(const Host& host, const Binding& wanted, const SimListener* asking) noexcept {
  const auto conflicts = [&](const Binding& other, bool listens) {
    return conflict(other, wanted) && (listens || !other.reuses_address || !wanted.reuses_address);
  };
  const auto [first, last] = host.listeners.equal_range(wanted.endpoint.port);
  for (auto at = first; at != last; ++at) {
    if (at->second != asking && conflicts(at->second->bound(), at->second->listens())) return true;
  }
  return any_stream_on(host, wanted.endpoint.port, [&](const TcpEnd& end) {
    const PortSharing sharing = end.sharing();
    return conflicts({end.local_endpoint(), false, sharing.reuse_port, sharing.reuse_address},
                     false);
  });
}

std::error_code SimNetwork::check_address(const Address& local, bool any_address) {
  if (holder_.sockets_closed) return std::make_error_code(std::errc::bad_file_descriptor);
  if (holder_.lacks_descriptor()) return std::make_error_code(std::errc::too_many_files_open);
  if (any_address || local.is_unspecified() || holder_.host.owns(local)) return {};
  return std::make_error_code(std::errc::address_not_available);
}

// Even with SO_REUSEADDR, bind() never selects a port that connections of an earlier listener still
// use. 0: there is none.
std::uint16_t SimNetwork::free_port(const Binding& wanted) {
  const Host& host = holder_.host;
  const std::uint64_t random = mix64(mix(draws_, site_hash("bind")) + golden_gamma * ++binds_);
  return find_port(host.ephemeral_ports, random, [&](std::uint16_t port) {
    Binding candidate = wanted;
    candidate.endpoint.port = port;
    return !taken(host, candidate) && !lingers(host, candidate) && !host.taken_ports.contains(port);
  });
}

Result<Listener> SimNetwork::listen(const Endpoint& local, const ListenOptions& options) {
  Host& host = holder_.host;
  Binding wanted{local.canonical(), options.ipv6_only, options.share_port, options.reuse_address};
  Endpoint& bound = wanted.endpoint;
  if (const std::error_code error = check_address(bound.address, false)) return failure(error);
  if (bound.port == 0) {
    bound.port = free_port(wanted);
    if (bound.port == 0) return failure(std::errc::address_in_use);
  } else if (taken(host, wanted) ||
             (!options.reuse_address && !options.share_port && lingers(host, wanted))) {
    return failure(std::errc::address_in_use);
  } else if (host.taken_ports.contains(bound.port)) {
    world_.took_effect(FaultKind::port_taken, {host.id});
    return failure(std::errc::address_in_use);
  }
  holder_.process.last_port = bound.port;
  auto* const listener = new SimListener(world_, host, holder_, wanted, options.backlog);
  world_.record(EventKind::listen, holder_.process.id, bound.port);
  world_.observe([&](Observer& observer) { observer.listening(holder_.process.id, bound); });
  return Listener(*listener);
}

Result<Listener> SimNetwork::bind_stream(const Endpoint& local, const BindSettings& settings) {
  Host& host = holder_.host;
  Binding wanted = binding_of(local, settings);
  Endpoint& bound = wanted.endpoint;
  if (const std::error_code error = check_address(bound.address, settings.any_address)) {
    return failure(error);
  }
  if (bound.port == 0) {
    bound.port = free_port({bound, settings.ipv6_only});
    if (bound.port == 0) return failure(std::errc::address_in_use);
  } else if (bind_conflicts(host, wanted, nullptr)) {
    return failure(std::errc::address_in_use);
  } else if (host.taken_ports.contains(bound.port)) {
    world_.took_effect(FaultKind::port_taken, {host.id});
    return failure(std::errc::address_in_use);
  }
  auto* const listener = new SimListener(world_, host, holder_, wanted, 0);
  StreamSettings inherited;
  inherited.sharing = settings.sharing;
  listener->configure(inherited);
  listener->only_bind();
  return Listener(*listener);
}

Result<std::vector<Address>> SimNetwork::local_addresses() {
  if (!world_.options.lists_local_addresses)
    return failure(std::errc::address_family_not_supported);
  return holder_.host.addresses();
}

std::string SimNetwork::hostname() const { return holder_.host.name; }

Result<Endpoint> SimNetwork::local_for(Endpoint local, const Endpoint& remote,
                                       std::uint64_t random) const {
  const Host& host = holder_.host;
  const Address::Family family = remote.address.family();
  if (local.address.is_unspecified()) {
    local.address = family == Address::Family::v4 ? host.v4 : host.v6;
    if (remote.address.is_loopback()) local.address = Address::loopback(family);
  } else if (local.address.family() != family || !host.owns(local.address)) {
    return failure(std::errc::network_unreachable);
  } else if (local.address.is_loopback() && !host.owns(remote.address)) {
    return failure(std::errc::invalid_argument);
  }
  if (local.port == 0) {
    local.port = find_port(host.ephemeral_ports, random, [&](std::uint16_t port) {
      return may_connect(host, Endpoint(local.address, port), remote);
    });
    if (local.port == 0) return failure(std::errc::address_not_available);
    return local;
  }
  // tcp_twsk_unique(): a bound socket can replace a connection in TIME_WAIT at once.
  const auto same = host.streams.find({local.port, remote, local.address});
  if (same == host.streams.end() || same->second->state() == TcpEnd::State::time_wait) return local;
  return failure(std::errc::address_not_available);
}

Result<TcpEnd*> SimNetwork::new_client(Endpoint& local, const Endpoint& target) {
  Host& host = holder_.host;
  Endpoint remote = target.canonical();
  if (remote.address.is_unspecified()) {
    const bool is_bound = !local.address.is_unspecified();
    remote.address = is_bound ? local.address : Address::loopback(remote.address.family());
  }
  const std::uint64_t id = mix64(draws_ + golden_gamma * ++connects_);
  world_.observe([&](Observer& observer) { observer.connecting(holder_.process.id, remote); });
  Result<Endpoint> chosen = failure(std::errc::network_unreachable);
  if (holder_.lacks_descriptor()) {
    chosen = failure(std::errc::too_many_files_open);
  } else if (!is_no_host(remote.address)) {
    chosen = local_for(local, remote, mix64(id));
  }
  if (!chosen) {
    const std::error_code error = chosen.error();
    world_.record(EventKind::connect_failed, id, static_cast<std::uint64_t>(error.value()));
    world_.observe(
        [&](Observer& observer) { observer.connect_failed(holder_.process.id, remote, error); });
    return failure(error);
  }
  local = *chosen;
  Connection& connection = world_.new_connection(id);
  connection.target = remote;
  connection.server_host = world_.host_of(remote.address, host.id);
  if (connection.server_host != nowhere) {
    connection.ordinal = ++world_.connects[link_id(host.id, connection.server_host)].begun;
  }
  const auto before = host.streams.find({local.port, remote, local.address});
  if (before != host.streams.end()) before->second->end_time_wait();
  world_.record(EventKind::connect, connection.id, holder_.process.id, remote.port);
  return &connection.client;
}

void SimNetwork::start_connect(ConnectOperation& operation) {
  Endpoint local;
  const Result<TcpEnd*> client = new_client(local, operation.remote());
  if (!client) return operation.finish(failure(client.error()));
  (*client)->open(operation, holder_, local);
}

Result<Stream> SimNetwork::connect_now(const Endpoint& local, const Endpoint& remote,
                                       const StreamSettings& settings) {
  Endpoint chosen = local.canonical();
  const Result<TcpEnd*> client = new_client(chosen, remote);
  if (!client) return failure(client.error());
  return (*client)->open(settings, holder_, chosen);
}

void SimNetwork::forget_connect(ConnectOperation& operation) noexcept {
  static_cast<TcpEnd*>(operation.backend)->abort_connect();
}

}  // namespace piccolo
