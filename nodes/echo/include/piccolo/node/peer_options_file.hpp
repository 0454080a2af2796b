#pragma once

// The `[discovery]` and `[timing]` of a config.toml, for a set of peers. Link piccolo::node.
//
// Other sections are left to the program, unless their names are one letter away from these two.
// Both functions throw `ConfigError`, whose one line has the place, the cause and the fix.

#include <string>
#include <string_view>

#include "piccolo/core/peer_set.hpp"
#include "piccolo/node/config.hpp"

namespace piccolo {

PeerOptions parse_peer_options(std::string_view text, std::string_view source_name);
// Reads a real file of at most 1 MiB, so call it in `main`, or with `offload`.
PeerOptions read_peer_options(const std::string& path);

}  // namespace piccolo
