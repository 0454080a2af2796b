#pragma once

// For the functions of the library that are not members of its public classes.

#include "piccolo/rpc/peer.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

struct Access {
  static Peer::Impl& of(const Peer& peer) noexcept { return *peer.impl_; }
  static Server::Impl& of(const Server& server) noexcept { return *server.impl_; }
};

}  // namespace piccolo::rpc::detail
