#include "program_names.hpp"

#include <algorithm>
#include <set>

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {
namespace {

void check_placement(const TomlValue& section, const sim::ProgramSection& node,
                     const sim::Programs& programs, Problems& problems) {
  if (!programs.hosts_of(node).empty()) return;
  std::vector<std::string> known;
  for (const sim::ProgramSection& other : programs.nodes) {
    if (!other.on.empty()) continue;
    known.push_back(other.name);
    if (other.count > 0) std::ranges::copy(other.numbered_names(), std::back_inserter(known));
  }
  const std::vector<std::string_view> names(known.begin(), known.end());
  const auto found = find_name(node.on, names);
  problems.report(
      section.find("on")->at,
      fmt::format("`{}` is neither a node without `on` nor one of its hosts; {}",
                  printable(node.on), found || names.empty() ? "remove `on`" : found.error()));
}

}  // namespace

bool is_program_name(std::string_view name) noexcept {
  return !name.empty() && name.find_first_of(" ,/") == std::string_view::npos &&
         !has_control_characters(name);
}

void check_program_names(const TomlValue& root, const sim::Programs& programs, Problems& problems) {
  std::set<std::string> taken;
  std::int64_t hosts = 0;
  const auto check = [&](const TomlValue& section, sim::ProgramSection program, bool is_node) {
    if (!program.on.empty()) {
      const TomlValue* const count = section.find("count");
      if (is_node && count != nullptr) {
        problems.report(count->key_at,
                        "with `on`, the hosts are those of the other node; remove `count`");
      } else {
        check_placement(section, program, programs, problems);
      }
      if (is_node || program.count == 0) program.count = programs.count_of(program);
    }
    for (const std::string& name : program.numbered_names()) {
      hosts += program.on.empty() ? 1 : 0;
      if (taken.insert(name).second) continue;
      problems.report(section.key_at, fmt::format("`{}` is the name of another program or its "
                                                  "host; rename this one",
                                                  printable(name)));
    }
    if (hosts <= program_hosts_max) return;
    problems.report(section.key_at, fmt::format("nodes and clients have more than {} hosts; lower "
                                                "a `count`",
                                                program_hosts_max));
  };
  // Finding a section takes linear time, so the checks end when there are too many.
  for (const sim::ProgramSection& node : programs.nodes) {
    if (hosts <= program_hosts_max) check(*root.find("node")->find(node.name), node, true);
  }
  for (const sim::ProgramSection& client : programs.clients) {
    if (hosts <= program_hosts_max) check(*root.find("client")->find(client.name), client, false);
  }
}

}  // namespace piccolo::programs
