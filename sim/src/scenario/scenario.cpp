#include "piccolo/sim/scenario.hpp"

#include <algorithm>
#include <utility>

#include "faults/long_outage.hpp"
#include "faults/pacing.hpp"
#include "faults/rules.hpp"
#include "faults/suite_seeds.hpp"
#include "faults/themes.hpp"
#include "faults/trusted_nodes.hpp"
#include "faults/tuning.hpp"
#include "piccolo/core/random.hpp"
#include "scenario/traits_of.hpp"

namespace piccolo::sim {

namespace {

void settle_passes(Scenario& scenario, const Theme& theme, std::uint64_t seed,
                   const SystemTraits& traits) {
  const piccolo::detail::SuitePass& pass = *traits.pass;
  const bool is_sweep = theme.phase == Theme::Phase::of_sweep;
  if (scenario.passes == 0)
    scenario.passes = is_sweep ? pass.sweeps.front().passes_max : Pacing(seed, traits).passes_max();
  if (is_sweep) scenario.same_order = std::max(scenario.same_order, pass.same_order);
  scenario.duration = Pacing::longest_phase(pass, scenario.passes);
  // Preemptions make a pass several times as slow, and the other seeds have them.
  KindProfile& preemptions = scenario.profile.of(FaultKind::preempt);
  if (preemptions == KindProfile()) preemptions.count_max = 0;
}

}  // namespace

bool draws_sizes(const Scenario& scenario) {
  const auto names_times = [](const KindProfile& profile) { return profile.from.count() > 0; };
  return !scenario.listed && scenario.links.empty() && scenario.broken.empty() &&
         std::ranges::none_of(scenario.profile.kinds, names_times);
}

SystemTraits traits_of(const Scenario& scenario) {
  const Programs& programs = scenario.programs;
  if (programs.nodes.empty())
    return {.recovery_timeout = scenario.recovery_timeout.value_or(Duration(0))};
  SystemTraits traits{
      .runs_programs = true,
      .has_untrusted_node = false,
      .recovery_timeout = scenario.recovery_timeout.value_or(std::chrono::minutes(1)),
      .has_restartable_node = false,
      .pass = scenario.measured_pass.get()};
  std::uint32_t hosts = 0;
  std::uint32_t nodes = 0;
  for (const auto* const sections : {&programs.nodes, &programs.clients}) {
    for (const ProgramSection& each : *sections) {
      if (each.job) continue;
      if (each.on.empty()) hosts += std::max(each.count, 1U);
      if (sections == &programs.nodes) nodes += std::max(each.count, 1U);
      traits.has_restartable_node |= sections == &programs.nodes && (!each.trusted || each.durable);
      // A client on the host of a node shares its faults.
      traits.has_untrusted_node |= sections == &programs.nodes ? !each.trusted : !each.on.empty();
    }
  }
  traits.has_network = hosts > 1;
  traits.has_several_nodes = nodes > 1;
  return traits;
}

FaultSet faults_ruled_out(const Scenario& scenario) {
  const SystemTraits traits = traits_of(scenario);
  FaultSet kinds;
  if (traits.has_untrusted_node) return kinds;
  const FaultSet enabled = enabled_faults(scenario);
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const bool is_spared =
        kind == FaultKind::stop ? !traits.has_restartable_node : spares_trusted(kind);
    if (is_spared && enabled.has(kind)) kinds.add(kind);
  }
  return kinds;
}

bool is_swept(const Scenario& scenario) {
  return !scenario.listed && scenario.measured_pass &&
         theme_of(SuiteSeed().seed(), enabled_faults(scenario), scenario.profile,
                  traits_of(scenario))
                 .phase == Theme::Phase::of_sweep;
}

Scenario settled(const WorldDescription& world, Scenario scenario, std::uint64_t seed) {
  const Random random = Random(seed).child("size");
  const bool drawn = draws_sizes(scenario);
  if (!scenario.config.empty()) scenario.parameters = Parameters();
  scenario.parameters.settle(drawn ? &random : nullptr);
  if (scenario.duration) return scenario;
  // Most bugs appear early, and short runs are faster. Some bugs need a long run.
  const bool is_short = drawn && random.stream("duration").chance(3, 4);
  scenario.duration = is_short ? world.duration / 2 : world.duration;
  if (!drawn) return scenario;
  const SystemTraits traits = traits_of(scenario);
  const Theme& theme = theme_of(seed, enabled_faults(scenario), scenario.profile, traits);
  if (theme.follows_suite()) settle_passes(scenario, theme, seed, traits);
  if (theme.phase == Theme::Phase::brief) scenario.duration = tuning::first_round.phase;
  // A C++ world has said how long its runs may be.
  if (theme.phase == Theme::Phase::of_long_outage)
    scenario.duration = traits.runs_programs ? LongOutage(seed, traits).phase() : world.duration;
  return scenario;
}

namespace {

// `all` means all kinds that can have an effect in the world.
FaultSet usable(const Scenario& scenario) {
  FaultSet kinds = scenario.faults;
  if (kinds.by_name()) return kinds;
  // Whoever has turned off or limited kills has nodes that may not survive a restart.
  const auto is_default = [&scenario](FaultKind kind) {
    return scenario.profile.of(kind) == KindProfile();
  };
  const bool keeps_stops = kinds.leaves_out(FaultSet::Family::kills) || kinds.is_list_of_families();
  if (!keeps_stops && is_default(FaultKind::stop) &&
      !(kinds.has(FaultKind::crash) && is_default(FaultKind::crash)))
    kinds.remove(FaultKind::stop);
  if (!kinds.has(FaultKind::names) && !kinds.names(FaultKind::dead_address))
    kinds.remove(FaultKind::dead_address);
  if (scenario.storage) return kinds;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (rules_of(kind).usual == Usual::with_storage && !kinds.names(kind)) kinds.remove(kind);
  }
  return kinds;
}

}  // namespace

FaultSet enabled_faults(const Scenario& scenario) {
  if (!scenario.listed) return usable(scenario);
  FaultSet kinds;
  for (const ListedFault& fault : *scenario.listed) {
    if (const auto kind = fault_kind_of(fault.line)) kinds.add(*kind);
  }
  return kinds;
}

FaultSet demanded_faults(const WorldDescription& world, const Scenario& scenario) {
  const FaultSet enabled = enabled_faults(scenario);
  const bool is_default = !scenario.listed && scenario.faults == world.faults;
  if (!is_default && enabled.by_name()) return enabled;
  FaultSet demanded;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const auto& rate = scenario.profile.of(kind).rate;
    if ((!is_default && enabled.names(kind)) || (enabled.has(kind) && rate && rate->count > 0))
      demanded.add(kind);
  }
  return demanded;
}

}  // namespace piccolo::sim
