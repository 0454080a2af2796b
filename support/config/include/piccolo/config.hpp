#pragma once

// Reads the config.toml of a service. Link piccolo::config.
//
// * The options of a peer set: `read_peer_options` and `parse_peer_options`.
// * Their exception: `ConfigError`.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/config/peer_options.hpp"
