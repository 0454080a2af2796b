#pragma once

// Estimates the times that a program can expect of links.

#include <cstdint>
#include <span>

#include "piccolo/net_sim/link_model.hpp"

namespace piccolo::sim {

// The round trip over the slowest of `links`, if nothing is lost: a handshake, or a short message
// and its echo. Ignores the rare latencies of a long tail.
Duration round_trip(std::span<const LinkOptions> links);

// The maximum time for a message of `bytes` and its echo, between the slowest kernels that the
// simulator selects, and with some losses.
Duration echo_time(std::span<const LinkOptions> links, std::uint32_t bytes);

}  // namespace piccolo::sim
