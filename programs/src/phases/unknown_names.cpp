#include "unknown_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {
namespace {

bool is_with_domain(std::string_view name, std::string_view start) noexcept {
  return name.starts_with(start) && name.substr(start.size()).starts_with('.');
}

}  // namespace

UnknownNames::UnknownNames(sim::Simulation& simulation, const sim::Programs& programs)
    : simulation_(simulation) {
  for (const auto* const group : {&programs.nodes, &programs.clients}) {
    for (const sim::ProgramSection& section : *group) {
      own_names_.insert(section.container.hostname);
      for (const std::string& host : programs.hosts_of(section)) {
        hosts_.emplace(host, host);
        hosts_.emplace(section.name, host);
        for (const std::string& alias : section.aliases) hosts_.emplace(alias, host);
      }
    }
  }
  simulation_.world().add_observer(*this);
}

void UnknownNames::name_unknown(ProcessId process, std::string_view name) {
  constexpr std::size_t names_max = 20;  // a program can invent names without end
  const std::string text(name);
  if (is_routine(text) || (names_.size() == names_max && !names_.contains(text))) return;
  failed_[process].insert(text);
  if (names_.try_emplace(text, Name{process}).second)
    simulation_.remark([this, text] { return remark_on(text); });
}

// A resolver with search domains tries `db.corp.example`, and then finds `db`.
void UnknownNames::connecting(ProcessId process, const Endpoint& remote) {
  const auto failed = failed_.extract(process);
  if (failed.empty()) return;
  const World& world = simulation_.world();
  const Address address = remote.address.canonical();
  for (HostId host = 0; host < world.host_count(); ++host) {
    if (world.host_address(host, address.family()) != address) continue;
    for (const auto& [known, host_name] : hosts_) {
      if (host_name != world.host_name(host)) continue;
      for (const std::string& name : failed.mapped())
        names_.at(name).has_fallback |= is_with_domain(name, known);
    }
  }
}

// No stand-in could answer these: records such as `_sip._tcp`, and the domains of RFC 6761 and
// RFC 3172 that are not for other hosts.
bool UnknownNames::is_routine(const std::string& name) const {
  constexpr std::array<std::string_view, 4> domains{".arpa", ".invalid", ".localhost",
                                                    ".localdomain"};
  return name.starts_with('_') || own_names_.contains(name) ||
         std::ranges::any_of(domains, [&name](auto domain) { return name.ends_with(domain); });
}

std::string UnknownNames::remark_on(const std::string& name) const {
  const Name& found = names_.at(name);
  const auto is_its_start = [&](const auto& other) {
    return other.second.process == found.process && is_with_domain(name, other.first);
  };
  if (found.has_fallback || std::ranges::any_of(names_, is_its_start)) return {};
  constexpr std::size_t name_bytes_max = 253;
  return fmt::format(
      "{0} looked up `{1}`, which is not in the simulation; to add a stand-in, give a node "
      "`aliases = [\"{1}\"]`",
      simulation_.world().process_name(found.process), printable(name, name_bytes_max));
}

}  // namespace piccolo::programs
