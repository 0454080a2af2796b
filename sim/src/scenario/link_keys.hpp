#pragma once

// `[link]`, and `[[links]]` for pairs of hosts.

#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "scenario/keys.hpp"

namespace piccolo::sim {

// The hosts in an entry of `[[links]]`.
struct LinkEnds {
  std::vector<std::string> between;
  std::string from;
  std::string to;
};

std::span<const Key<LinkOptions>> link_keys();
std::span<const Key<LinkEnds>> link_end_keys();

// 0 for `unlimited`.
void read_bandwidth(const ConfigValue& value, std::uint64_t& per_second);
void read_link(const TomlValue& section, Scenario& scenario, Reading& reading);
// Entries inherit the values of `[link]`, which must be read first.
void read_links(const TomlValue& list, Scenario& scenario, Reading& reading);

}  // namespace piccolo::sim
