#include "host_names.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace piccolo::programs {

void fix_address(World& world, HostId host, const sim::ProgramSection& section) {
  if (const Result<Address> address = Address::parse(section.address))
    world.fix_address(host, *address);
}

void add_names(World& world, const sim::Programs& programs) {
  std::map<std::string, HostId> hosts;
  for (HostId host = 0; host < world.host_count(); ++host) hosts[world.host_name(host)] = host;
  std::map<std::string, std::vector<HostId>> named;
  const auto add = [&](const sim::ProgramSection& section, bool names_group) {
    std::vector<std::string> names = section.aliases;
    if (names_group) names.push_back(section.name);
    for (const std::string& host_name : programs.hosts_of(section)) {
      const HostId host = hosts.at(host_name);
      for (const std::string& name : names) {
        // The name of a host leads to that host alone.
        if (!hosts.contains(name) && std::ranges::count(named[name], host) == 0)
          named[name].push_back(host);
      }
    }
  };
  for (const sim::ProgramSection& node : programs.nodes) add(node, programs.count_of(node) > 0);
  for (const sim::ProgramSection& client : programs.clients) add(client, false);
  for (auto& [name, group] : named) world.add_name(name, std::move(group));
}

bool is_alias(const sim::Programs& programs, const std::string& name) {
  const auto has_it = [&name](const sim::ProgramSection& section) {
    return std::ranges::count(section.aliases, name) > 0;
  };
  return std::ranges::any_of(programs.nodes, has_it) ||
         std::ranges::any_of(programs.clients, has_it);
}

}  // namespace piccolo::programs
