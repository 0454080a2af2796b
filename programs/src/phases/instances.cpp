#include "instances.hpp"

#include <algorithm>

namespace piccolo::programs {
namespace {

using sim::ProgramSection;

std::size_t index_of_host(const sim::Programs& programs, const std::string& host) {
  for (const ProgramSection& section : programs.nodes) {
    const std::vector<std::string> names = section.numbered_names();
    const auto found = std::ranges::find(names, host);
    if (section.on.empty() && found != names.end())
      return static_cast<std::size_t>(found - names.begin()) + 1;
  }
  return 1;
}

}  // namespace

std::vector<Instance> node_instances(const sim::Programs& programs) {
  std::vector<Instance> nodes;
  for (const ProgramSection& section : programs.nodes) {
    const bool is_numbered = programs.count_of(section) > 0;
    for (const std::string& host : programs.hosts_of(section)) {
      const std::size_t index = index_of_host(programs, host);
      nodes.push_back(
          {&section, section.name + (is_numbered ? std::to_string(index) : ""), host, index});
    }
  }
  return nodes;
}

std::vector<Instance> client_instances(const sim::Programs& programs) {
  std::vector<Instance> guests;
  std::vector<Instance> others;
  for (const ProgramSection& section : programs.clients) {
    ProgramSection counted = section;
    if (section.count == 0) counted.count = programs.count_of(section);
    const std::vector<std::string> hosts = programs.hosts_of(section);
    std::size_t index = 0;
    for (const std::string& name : counted.numbered_names()) {
      (section.on.empty() ? others : guests)
          .push_back({&section, name, hosts[index % hosts.size()], index + 1});
      ++index;
    }
  }
  guests.insert(guests.end(), others.begin(), others.end());
  return guests;
}

}  // namespace piccolo::programs
