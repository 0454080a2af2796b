#pragma once

// Reads the options of a peer set from the sections `[discovery]` and `[timing]` of a config.toml.
//
// Other sections are left to the program, unless their names are one letter away from these two.
// Both functions throw `ConfigError`, whose one line has the place, the cause and the fix.

#include <string>
#include <string_view>

#include "piccolo/config/config_error.hpp"
#include "piccolo/core/peer_set.hpp"

namespace piccolo {

// Parses the text of a config.toml. Error messages call it `source_name`.
PeerOptions parse_peer_options(std::string_view text, std::string_view source_name);
// Reads the options of a peer set from a config.toml. It reads a real file of at most 1 MiB, so
// call it in `main`, or with `offload`.
PeerOptions read_peer_options(const std::string& path);

}  // namespace piccolo
