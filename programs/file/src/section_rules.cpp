#include "section_rules.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/endpoint.hpp"
#include "suite_values.hpp"

namespace piccolo::programs {
namespace {

using sim::ProgramSection;
using FoundProblem = std::optional<SectionProblem>;
using UsedKey = std::pair<std::string_view, bool>;

// `why` follows the name of the first key that is used.
FoundProblem forbid(const ProgramSection& section, std::initializer_list<UsedKey> keys,
                    std::string_view why) {
  for (const auto& [key, is_used] : keys) {
    if (is_used)
      return SectionProblem{section.name, std::string(key), fmt::format("`{}` {}", key, why)};
  }
  return std::nullopt;
}

FoundProblem check_keys_without_image(const ProgramSection& section) {
  using Kind = ProgramSection::Mount::Kind;
  const auto has = [&section](Kind kind) {
    return std::ranges::any_of(section.mounts, [kind](const auto& each) {
      return each.kind == kind && (kind != Kind::volume || !each.source.empty() || each.read_only);
    });
  };
  const ProgramSection::Container& container = section.container;
  if (has(Kind::volume) || has(Kind::bind)) {
    return SectionProblem{section.name, "volumes",
                          "without an `image`, `volumes` only lists directories, such as `/data`"};
  }
  return forbid(section,
                {{"entrypoint", container.entrypoint.has_value()},
                 {"command", container.command.has_value()},
                 {"working_dir", section.on.empty() && !container.working_dir.empty()},
                 {"user", section.on.empty() && !container.user.empty()},
                 {"hostname", !container.hostname.empty()},
                 {"init_process", container.init_process},
                 {"tmpfs", has(Kind::tmpfs)},
                 {"files", has(Kind::file)}},
                "needs an image; add `image`, or remove this key");
}

FoundProblem check_keys(const ProgramSection& section) {
  FoundProblem found = section.container.image ? std::nullopt : check_keys_without_image(section);
  if (!found && !section.on.empty()) {
    found = forbid(section,
                   {{"image", static_cast<bool>(section.container.image)},
                    {"volumes", !section.mounts.empty()},
                    {"address", !section.address.empty()},
                    {"may_lose", section.may_lose > 0},
                    {"stateless", section.stateless}},
                   "belongs to a host; move it to the node that `on` names");
  }
  if (!found && !section.must_succeed) {
    found = forbid(
        section, {{"outages", section.outages.has_value()}, {"results", !section.results.empty()}},
        "is for a test; add `must_succeed = true`, or remove this key");
  }
  if (!found && (!section.outages || section.results.empty())) {
    found = forbid(section, {{"reconnects", section.reconnects}},
                   "is for a test suite; add `results` and `outages`, or remove this key");
  }
  if (!found && section.must_succeed) {
    found =
        forbid(section, {{"may_exit", !section.may_exit}},
               "cannot be false with `must_succeed`, which lets a fault excuse an error; remove "
               "one of the two");
  }
  if (!found && section.stress) {
    found = forbid(section, {{"may_exit", !section.may_exit}, {"may_lose", section.may_lose > 0}},
                   "does not apply to a test that runs once; remove this key or `stress`");
  }
  if (const std::uint32_t hosts = std::max(section.count, 1U); !found && section.may_lose > hosts) {
    found =
        forbid(section, {{"may_lose", true}},
               fmt::format("is {}, but the section has only {} host{}; lower it, or raise `count`",
                           section.may_lose, hosts, hosts == 1 ? "" : "s"));
  }
  if (!found && section.job) {
    found = forbid(section,
                   {{"init", static_cast<bool>(section.init)},
                    {"ready", section.ready && section.ready.text != "none"},
                    {"upgrade", static_cast<bool>(section.upgrade)},
                    {"actions", !section.actions.empty()},
                    {"leader", section.leader.has_value()},
                    {"drains", section.drains},
                    {"may_exit", !section.may_exit},
                    {"may_lose", section.may_lose > 0},
                    {"stress", section.stress}},
                   "does not apply to a job, which runs once; remove this key or `job`");
  }
  return found;
}

const ProgramSection* node_called(const sim::Programs& programs, const std::string& name) {
  const auto found = std::ranges::find(programs.nodes, name, &ProgramSection::name);
  return found == programs.nodes.end() ? nullptr : &*found;
}

FoundProblem check_dependencies(const sim::Programs& programs, const ProgramSection& section) {
  std::vector<std::string_view> names;
  names.reserve(programs.nodes.size());
  for (const ProgramSection& node : programs.nodes) names.push_back(node.name);
  for (const ProgramSection::Dependency& each : section.depends_on) {
    if (node_called(programs, each.node) != nullptr) continue;
    const auto found = find_name(each.node, names);
    return SectionProblem{
        section.name, "depends_on",
        fmt::format("`{}` is not a node; {}", printable(each.node),
                    found || names.empty() ? "remove it from `depends_on`" : found.error())};
  }
  return std::nullopt;
}

// `path` ends with the node, and is the cycle if there is one.
bool find_cycle(const sim::Programs& programs, std::vector<std::string>& path,
                std::set<std::string>& acyclic) {
  const std::string name = path.back();
  if (acyclic.contains(name)) return false;
  if (const auto first = std::ranges::find(path, name); first != path.end() - 1) {
    path.erase(path.begin(), first);
    return true;
  }
  for (const ProgramSection::Dependency& each : node_called(programs, name)->depends_on) {
    path.push_back(each.node);
    if (find_cycle(programs, path, acyclic)) return true;
    path.pop_back();
  }
  acyclic.insert(name);
  return false;
}

FoundProblem check_start_order(const sim::Programs& programs) {
  std::set<std::string> acyclic;
  for (const ProgramSection& node : programs.nodes) {
    std::vector<std::string> path{node.name};
    if (!find_cycle(programs, path, acyclic)) continue;
    return SectionProblem{path.front(), "depends_on",
                          fmt::format("`depends_on` has a cycle: {}; remove one of its steps",
                                      fmt::join(path, " -> "))};
  }
  if (programs.nodes.empty() || !std::ranges::all_of(programs.nodes, &ProgramSection::job))
    return std::nullopt;
  return SectionProblem{programs.nodes.front().name, "job",
                        "all nodes are jobs, so there is nothing to test; add the server"};
}

FoundProblem check_address(const sim::Programs& programs, const ProgramSection& node) {
  const Result<Address> address = Address::parse(node.address);
  if (!address) return std::nullopt;
  const auto problem = [&node](std::string_view why) {
    return SectionProblem{node.name, "address", fmt::format("`{}` {}", node.address, why)};
  };
  constexpr std::uint8_t first_multicast = 224;
  const std::uint8_t first = address->bytes()[0];
  if (first == 0 || first >= first_multicast || address->is_loopback() ||
      *address == Address::v4(10, 0, 255, 255))
    return problem("cannot be the address of a host; use one such as 172.20.0.5");
  if (programs.hosts_of(node).size() > 1) return problem("is for one host; remove `address`");
  const auto of_node = std::ranges::find(programs.nodes, node.address, &ProgramSection::address);
  const ProgramSection& owner =
      of_node != programs.nodes.end()
          ? *of_node
          : *std::ranges::find(programs.clients, node.address, &ProgramSection::address);
  if (&owner == &node) return std::nullopt;
  return problem(fmt::format("is already the address of `{}`; give each node its own", owner.name));
}

FoundProblem check_aliases(const sim::Programs& programs, const ProgramSection& node) {
  for (const auto* const group : {&programs.nodes, &programs.clients}) {
    for (const ProgramSection& other : *group) {
      if (node.aliases.empty() || !other.on.empty()) continue;
      for (const std::string& host : programs.hosts_of(other)) {
        if (std::ranges::count(node.aliases, host) == 0 ||
            programs.hosts_of(node) == std::vector{host})
          continue;
        return SectionProblem{
            node.name, "aliases",
            fmt::format("`{}` is the name of a host; rename that, or remove this alias", host)};
      }
    }
  }
  return std::nullopt;
}

FoundProblem check_localhost(const sim::Programs& programs, const ProgramSection& client) {
  for (const ProgramSection::ForwardedPort& each : client.localhost) {
    const std::vector<std::string> hosts = node_hosts_called(programs, each.host);
    if (hosts.size() == 1) continue;
    const auto found = find_name(each.host, programs.nodes, &ProgramSection::name);
    std::string what = found ? "is a job, which serves nobody; name another node"
                             : "is not a node; " + found.error();
    if (!hosts.empty()) {
      what = fmt::format("has {} hosts, but a port leads to one; write `{}:{}`, for example",
                         hosts.size(), hosts.front(), each.host_port);
    }
    return SectionProblem{client.name, "localhost",
                          fmt::format("`{}` {}", printable(each.host), what)};
  }
  return std::nullopt;
}

FoundProblem check_placement_on_node(const sim::Programs& programs, const ProgramSection& section,
                                     const std::string& key) {
  if (section.on.empty()) return std::nullopt;
  const ProgramSection* const owner = owner_of_hosts(programs, section);
  std::string what;
  if (owner == nullptr) {
    what = "has no host; name a section that has one, or one of the hosts of a node";
  } else if (owner->job) {
    what = "is a job, which has ended by then; name another node";
  } else if (!owner->container.image &&
             !(section.container.user.empty() && section.container.working_dir.empty())) {
    what = "has no image; remove `user` and `working_dir`";
  } else {
    return std::nullopt;
  }
  return SectionProblem{section.name, key, fmt::format("`{}` {}", printable(section.on), what)};
}

}  // namespace

const ProgramSection* owner_of_hosts(const sim::Programs& programs, const ProgramSection& section) {
  const std::vector<std::string> hosts = programs.hosts_of(section);
  const auto client = std::ranges::find(programs.clients, section.on, &ProgramSection::name);
  const bool may_use_client = &section == &programs.setup || &section == &programs.final;
  if (may_use_client && client != programs.clients.end() && client->on.empty()) return &*client;
  if (section.on.empty() || hosts.empty()) return nullptr;
  for (const ProgramSection& node : programs.nodes) {
    if (node.on.empty() && std::ranges::count(node.numbered_names(), hosts.front()) > 0)
      return &node;
  }
  return nullptr;
}

std::optional<SectionProblem> find_section_problem(const sim::Programs& programs) {
  for (const auto* const group : {&programs.nodes, &programs.clients}) {
    for (const ProgramSection& section : *group) {
      if (FoundProblem found = check_keys(section)) return found;
      if (FoundProblem found = check_placement_on_node(programs, section, "on")) return found;
      if (FoundProblem found = check_dependencies(programs, section)) return found;
      if (FoundProblem found = check_address(programs, section)) return found;
      if (FoundProblem found = check_aliases(programs, section)) return found;
      if (FoundProblem found = check_localhost(programs, section)) return found;
    }
  }
  for (const ProgramSection* const each : {&programs.setup, &programs.final}) {
    if (FoundProblem found = check_placement_on_node(programs, *each, each->name + "_on"))
      return found;
  }
  return check_start_order(programs);
}

}  // namespace piccolo::programs
