#pragma once

// The network of an environment: creates streams and datagram sockets, and resolves names.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/datagram.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/listener.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

class Clock;
class ConnectOperation;
class ResolveOperation;

// The options of `Network::listen`.
struct ListenOptions {
  ListenOptions() noexcept = default;
  int backlog = 1024;  // connections waiting to be accepted
  // SO_REUSEADDR: listen even if connections of an earlier listener on the port still exist
  // (TIME_WAIT lasts a minute). Never shares the port with another listener.
  bool reuse_address = true;
  // IPV6_V6ONLY: the IPv6 wildcard does not accept IPv4, so another listener can have the IPv4 one.
  bool ipv6_only = false;
  // SO_REUSEPORT: other listeners with this option can have the same address and port. Each gets
  // part of the connections, selected by the endpoint of the client.
  bool share_port = false;
};

class Network {
 public:
  struct Connect;
  struct Resolve;

  // Binds and listens; port 0 selects any free port. Fails with `address_in_use`,
  // `address_not_available`, `permission_denied`, `too_many_files_open`. IPv6 wildcards also accept
  // IPv4, which is Linux's default. Does not wait.
  virtual Result<Listener> listen(const Endpoint& local, const ListenOptions& options) = 0;
  Result<Listener> listen(const Endpoint& local) { return listen(local, ListenOptions()); }
  // Listens on all addresses: IPv4, and IPv6 if the machine has it. A port outside 0 to 65535 is
  // `invalid_argument`.
  template <std::integral Port>
  Result<Listener> listen(Port port) {
    return listen_on_wildcard(static_cast<std::int64_t>(port));
  }

  // Binds a datagram socket. Its ports are independent of those of streams. Port 0, failures and
  // IPv6 wildcards: as for `listen`. Does not wait.
  virtual Result<DatagramSocket> bind_datagram(const Endpoint& local,
                                               const DatagramOptions& options) = 0;
  Result<DatagramSocket> bind_datagram(const Endpoint& local) {
    return bind_datagram(local, DatagramOptions());
  }
  // Binds to all addresses, like `listen(port)`.
  template <std::integral Port>
  Result<DatagramSocket> bind_datagram(Port port) {
    return bind_datagram_to_wildcard(static_cast<std::int64_t>(port));
  }

  // `Result<Stream>`. Fails with `connection_refused` (the host rejected the connection),
  // `timed_out` (no answer; the kernel waits for about two minutes, so use `with_timeout`),
  // `network_unreachable`, `address_not_available` (no free local port).
  [[nodiscard]] Connect connect(const Endpoint& remote) noexcept;
  // Resolves a name or an address, and returns the first connection that succeeds. It tries the
  // next address as soon as an attempt fails or has waited for 250 ms (RFC 8305). Fails like
  // `resolve` and `connect`; a port outside 1 to 65535 is `invalid_argument`. Copies `host` at
  // once.
  Task<Result<Stream>> connect(std::string_view host, int port);
  // The same for a `HostPort`. It is a template so that a braced list still means an `Endpoint`.
  template <std::same_as<HostPort> Peer>
  Task<Result<Stream>> connect(const Peer& peer) {
    return connect(peer.host, peer.port);
  }

  // `Result<std::vector<Endpoint>>`: the addresses of a name, or the address that `host` contains.
  // Best first, never empty. Fails with `host_not_found`, `resolve_again`.
  [[nodiscard]] Resolve resolve(std::string host, std::uint16_t port);
  [[nodiscard]] Resolve resolve(const HostPort& peer);
  // The same, but only the addresses of one family. `resolve` leaves a family out both if the name
  // has no such address and if only that query has failed. This call tells the two apart: it fails
  // with `host_not_found` in the first case, and with `resolve_again` in the second.
  [[nodiscard]] Resolve resolve_family(std::string host, std::uint16_t port,
                                       Address::Family family);

  // All addresses of this machine, including loopback. They may change while the machine runs.
  virtual Result<std::vector<Address>> local_addresses() = 0;
  // The name that this machine has for itself, as in gethostname(2). It is empty if it is unknown.
  virtual std::string hostname() const { return {}; }

  // Whether machines outside of this environment could connect to a socket that listens on `local`.
  // It is only for refusing an unsafe configuration. A node that starts must not depend on it.
  virtual bool is_exposed(const Address& local) const noexcept {
    return !local.canonical().is_loopback();
  }

  // For operations. The `forget_` functions are only called while the operation is pending.
  virtual void start_connect(ConnectOperation& operation) = 0;
  virtual void forget_connect(ConnectOperation& operation) noexcept = 0;
  virtual void start_resolve(ResolveOperation& operation) = 0;
  virtual void forget_resolve(ResolveOperation& operation) noexcept = 0;

 protected:
  Network() = default;  // without a clock, `connect` tries one address at a time
  explicit Network(Clock& clock) noexcept : attempt_clock_(&clock) {}
  ~Network() = default;
  Network(const Network&) = default;
  Network& operator=(const Network&) = default;

 private:
  Result<Listener> listen_on_wildcard(std::int64_t port);
  Result<DatagramSocket> bind_datagram_to_wildcard(std::int64_t port);

  Clock* attempt_clock_ = nullptr;
};

// The state of a pending `connect`.
class ConnectOperation final : public BasicOperation<ConnectOperation, Stream> {
 public:
  explicit ConnectOperation(const Network::Connect& description) noexcept;
  ~ConnectOperation() { abandon(); }
  const Endpoint& remote() const noexcept { return remote_; }

  void start() { network_.start_connect(*this); }
  void forget() noexcept { network_.forget_connect(*this); }

  void* backend = nullptr;  // for the network, while the operation is pending

 private:
  Network& network_;
  Endpoint remote_;
};

// The state of a pending `resolve`.
class ResolveOperation final : public BasicOperation<ResolveOperation, std::vector<Endpoint>> {
 public:
  explicit ResolveOperation(Network::Resolve description) noexcept;
  ~ResolveOperation() { abandon(); }
  const std::string& host() const noexcept { return host_; }
  std::uint16_t port() const noexcept { return port_; }
  std::optional<Address::Family> family() const noexcept { return family_; }  // empty for both
  bool is_repeat() const noexcept { return is_repeat_; }

  void start() { network_.start_resolve(*this); }
  void forget() noexcept { network_.forget_resolve(*this); }

  void* backend = nullptr;

 private:
  Network& network_;
  std::string host_;
  std::uint16_t port_;
  std::optional<Address::Family> family_;
  bool is_repeat_;
};

// The awaitable that `connect` returns.
struct Network::Connect {
  using operation_type = ConnectOperation;
  Network* network = nullptr;
  Endpoint remote;
};

// The awaitable that `resolve` returns.
struct Network::Resolve {
  using operation_type = ResolveOperation;
  Resolve(Network& over, std::string name, std::uint16_t at)
      : network(&over), host(std::move(name)), port(at) {}
  Network* network;
  std::string host;
  std::uint16_t port;
  std::optional<Address::Family> family;
  // True if the same lookup is under way, but takes too long. The name server is then asked again,
  // whereas requests for one name normally share a lookup in production.
  bool is_repeat = false;
};

inline ConnectOperation::ConnectOperation(const Network::Connect& description) noexcept
    : network_(*description.network), remote_(description.remote) {}

inline ResolveOperation::ResolveOperation(Network::Resolve description) noexcept
    : network_(*description.network),
      host_(std::move(description.host)),
      port_(description.port),
      family_(description.family),
      is_repeat_(description.is_repeat) {}

inline Network::Connect Network::connect(const Endpoint& remote) noexcept {
  return Connect{this, remote};
}

inline Network::Resolve Network::resolve(std::string host, std::uint16_t port) {
  return Resolve(*this, std::move(host), port);
}

inline Network::Resolve Network::resolve(const HostPort& peer) {
  return resolve(peer.host, peer.port);
}

inline Network::Resolve Network::resolve_family(std::string host, std::uint16_t port,
                                                Address::Family family) {
  Resolve description(*this, std::move(host), port);
  description.family = family;
  return description;
}

}  // namespace piccolo
