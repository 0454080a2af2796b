#pragma once

// The properties of a Piccolo cluster that the seed selects before a run: the hosts of the nodes,
// and their configuration.

#include <span>
#include <string>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/link_model.hpp"
#include "piccolo/node/config.hpp"

namespace piccolo::sim {

inline constexpr std::uint32_t nodes_min = 2;
inline constexpr std::uint32_t nodes_max = 64;

struct ClusterShape {
  NodeConfig node;                     // without addresses, which depend on the layout
  std::vector<std::uint32_t> host_of;  // by node; the nodes of one host use successive ports
  std::uint32_t hosts = 0;
  // A host has an IPv4 and an IPv6 address, and its name resolves to both, in this order. A node
  // that is bound to one of them cannot be reached at the other.
  enum class Bind : std::uint8_t { v4, v6, name, any_v4, any_v6 } bind = Bind::v4;
  // The form in which every node's configuration lists all nodes, including itself.
  enum class Listing : std::uint8_t { addresses, names, both } listing = Listing::addresses;
};

// `spread`: every node has its own host. Time-outs and message sizes are selected so that `links`
// can carry the messages in time.
ClusterShape draw_shape(std::uint32_t nodes, bool spread, std::span<const LinkOptions> links,
                        const Random& random);

// One line with the timing and the limits.
std::string describe(const NodeConfig& node);
// One line: "5 nodes on 5 hosts, bound to their name, …"
std::string describe(const ClusterShape& shape);

}  // namespace piccolo::sim
