#pragma once

// What TCP and UDP sockets over the simulated network have in common: ip(7), ipv6(7).

#include <optional>

#include "piccolo/core/env.hpp"
#include "piccolo/net_sim/sockets.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {

class InternetSocket : public Socket, protected ReadinessWatcher {
 public:
  std::int64_t bind(const SocketAddress& local) final;
  SocketAddress local() const final { return address_for(local_endpoint(), family); }
  SocketAddress remote() const final;
  bool has_port() const { return local_endpoint().port != 0; }
  // IP_MTU; empty if it is not connected.
  std::optional<std::uint32_t> path_mtu() const;

 protected:
  InternetSocket(Env& env, int of_family, int of_type, int status_flags);

  // Called once the address is valid, and the socket has no port.
  virtual std::int64_t bind_to(const Endpoint& local, const BindSettings& settings) = 0;
  virtual Endpoint local_endpoint() const = 0;
  virtual std::optional<Endpoint> remote_endpoint() const = 0;
  void readiness_changed() noexcept final { watchers.notify(); }

  PortSharing sharing() const noexcept;
  BindSettings bind_settings() const noexcept;
  // Sets the flags for `how` of shutdown(2).
  void note_shutdown(int how) noexcept;
  // Packets to this host arrive at the end of the scope.
  std::optional<sockets::LoopbackScope> loopback_if(bool is_needed) const;
  bool is_local(const IpAddress& address) const noexcept;

  Env& env_;
  Endpoint requested_;  // of bind(2); at first 0.0.0.0:0 or [::]:0
  bool receives_no_more_ = false;
  bool sends_no_more_ = false;
};

bool is_multicast(const IpAddress& address) noexcept;
// For all hosts, or for those of the simulated network.
bool is_broadcast(const IpAddress& address) noexcept;

}  // namespace piccolo::posix
