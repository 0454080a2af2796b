#pragma once

// The connection of a peer that has joined a set. Both endpoints are canonical.

#include "piccolo/core/endpoint.hpp"

namespace piccolo::detail {

struct PeerConnection {
  Endpoint local;
  Endpoint remote;

  auto operator<=>(const PeerConnection&) const = default;
};

}  // namespace piccolo::detail
