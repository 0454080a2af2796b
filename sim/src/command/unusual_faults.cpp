#include "command/unusual_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "run/simulation_impl.hpp"
#include "scenario/traits_of.hpp"

namespace piccolo::sim {
namespace {

bool hits_client(const Fault& fault, const FaultScene& scene) {
  const std::uint32_t host = host_of_subject(fault.subjects.front(), fault, scene);
  return host == any_client || (is_id(host) && host >= scene.node_hosts());
}

// Empty for a usual fault.
std::string_view what_is_unusual(const Fault& fault, const FaultScene& scene, Duration recovery) {
  using enum FaultKind;
  if (fault.kind == names && has_value(fault, "leads to"))
    return "a name that leads to the wrong host";
  if (fault.kind == dead_flow) return "a connection that dies silently";
  if (fault.kind == new_address) return "a host that returns with a new address";
  if (fault.kind == recreate) return "a recreated host that loses the files outside its volumes";
  if (fault.kind == stop && std::ranges::count(scene.trusted, fault.subjects.front()) > 0)
    return "a clean restart of a trusted node";
  if (fault.kind == pause && hits_client(fault, scene)) return "a paused client";
  if (fault.kind == clock_step && hits_client(fault, scene)) return "a step of a client's clock";
  if (fault.kind == clock_step && scene.runs_programs && std::chrono::abs(fault.by) > recovery / 2)
    return "a large step of a clock, after which delayed work may not be due in time";
  return {};
}

std::string opt_out(const Fault& fault, const FaultScene& scene, FaultSet kinds) {
  const FaultKind kind = fault.kind;
  if ((kind == FaultKind::pause || kind == FaultKind::clock_step) && hits_client(fault, scene))
    return fmt::format("set `targets = \"nodes\"` in `[faults.{}]`", fault_kind_name(kind));
  kinds.remove(kind);
  return fmt::format("use `--faults {}`", with_labels(kinds.to_string()));
}

}  // namespace

std::vector<std::string> unusual_faults(const WorldDescription& world, const Scenario& campaign,
                                        const Scenario& shrunk) {
  std::vector<std::string> lines;
  if (shrunk.repro->is_cut_short || campaign.listed || campaign.faults.by_name() ||
      campaign.profile.aim != FaultAim())
    return lines;
  Simulation::Impl simulation(world, shrunk, shrunk.repro->seed, nullptr);
  if (simulation.build()) return lines;
  const FaultScene scene = simulation.scene();
  for (const Fault& fault : simulation.listed) {
    const std::string_view what = what_is_unusual(fault, scene, traits_of(shrunk).recovery_timeout);
    const bool is_added = campaign.faults.has(fault.kind) && !FaultSet::all().has(fault.kind);
    if (what.empty() || is_added || campaign.profile.of(fault.kind) != KindProfile()) continue;
    std::string line = fmt::format(
        "this failure needs an unusual fault, {}; if your system need not survive that, {}", what,
        opt_out(fault, scene, campaign.faults));
    if (std::ranges::count(lines, line) == 0) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace piccolo::sim
