#pragma once

// Detects addresses that lead to this node itself. The configuration cannot tell: the node may have
// bound a higher port, the bind address may be a wildcard, and the listed address may be a name or
// have another form. So before each connect, the target is compared with the bound endpoint and the
// current addresses of the machine.
//
// This does not detect a forwarder (NAT, load balancer) that leads back to this node under a
// foreign address. Comparing the remote ends of accepted streams with the local ends of outgoing
// ones does not help: another process on the same machine may use the same local port for its
// connection to this node.

#include <span>

#include "piccolo/core/endpoint.hpp"

namespace piccolo {

class Self {
 public:
  void listening_on(const Endpoint& bound) noexcept { bound_ = bound.canonical(); }

  // Only a listener on all addresses needs the machine's addresses.
  bool needs_addresses() const noexcept { return bound_.address.is_unspecified(); }
  // True if a connection to `target` would reach this node. `local`: the machine's current
  // addresses.
  bool is_self(const Endpoint& target, std::span<const Address> local) const;

 private:
  Endpoint bound_;
};

}  // namespace piccolo
