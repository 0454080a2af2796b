#pragma once

// The cluster that a config.toml describes.

#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/config.hpp"

namespace piccolo::sim {

// For `WorldDescription::read_config`. The result has only the keys that a simulation uses, and all
// of those, so that a repro file does not depend on the defaults. It has `bind_host` and
// `bind_port` only if there are `unbound_entries`.
std::expected<std::string, std::string> read_cluster_file(std::string_view content,
                                                          std::string_view file);

// The entries of `hosts` at which no real node with this configuration would listen.
std::vector<HostPort> unbound_entries(const DiscoveryConfig& discovery);

// The node of each entry of `discovery.hosts`, numbered from 0 in the order of their first entries.
// Entries that are spellings of one endpoint have the same node. No name is looked up.
std::vector<HostId> nodes_of_entries(std::span<const HostPort> entries);

// The entry with the name or the address of a simulated host in place of its own.
HostPort on_host(const HostPort& entry, const World& world, HostId host);

}  // namespace piccolo::sim
