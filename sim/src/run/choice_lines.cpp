#include "run/choice_lines.hpp"

#include <fmt/format.h>

#include <array>

#include "faults/kind_labels.hpp"
#include "piccolo/sim/detail/network_shape.hpp"
#include "run/core_liveness.hpp"
#include "run/damage_limit.hpp"
#include "run/run_preemptions.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {
namespace {

std::string size_lines(const Scenario& given, const Scenario& drawn) {
  std::string lines;
  if (!draws_sizes(given)) return lines;
  for (std::size_t at = 0; at < drawn.parameters.all().size(); ++at) {
    const Parameter& each = drawn.parameters.all()[at];
    if (!given.parameters.all()[at].drawn.empty())
      lines += fmt::format("{}: {}\n", each.name, value_text(each));
  }
  if (drawn.passes != given.passes) return lines + fmt::format("passes: {}\n", drawn.passes);
  if (!given.duration) lines += fmt::format("duration: {}\n", format_duration(*drawn.duration));
  return lines;
}

std::string timing_lines(const Simulation::Impl& sim) {
  // In the order of `PreemptionDepth`.
  constexpr std::array depths{"none",
                              "after wake-ups",
                              "at system calls",
                              "at atomic instructions",
                              "at memory accesses",
                              "at one or a few points in the code"};
  std::string lines;
  if (!sim.scenario.link && (sim.policy.runs_programs() || sim.options.link == sim.choices.link))
    lines += fmt::format("network: {}\n", describe(sim.options.link));
  for (const Fault& each : sim.early_faults(sim.scene()))
    lines += fmt::format("from the start: {}\n", describe(each, sim.scene()));
  if (!sim.scenario.order && sim.options.ready_order == sim.choices.order)
    lines += fmt::format("task order: {}\n", ready_order_name(sim.choices.order));
  if (sim.scene().runs_programs && has_random_preemptions(sim.scenario)) {
    const auto depth = piccolo::detail::Preemptions::of(*sim.the_world).turn(sim.seed).depth;
    lines += fmt::format("preemptions: {}\n", depths[static_cast<std::size_t>(depth)]);
  }
  return lines;
}

std::string theme_lines(const Simulation::Impl& sim) {
  const Theme& theme = *sim.choices.theme;
  std::string lines = fmt::format(
      "theme: {}{}\n", theme.name,
      theme.percent == 0 && theme.phase == Theme::Phase::usual ? " (set by the scenario)" : "");
  for (const Theme* const side : sim.choices.side_themes)
    lines += fmt::format("side theme: {}\n", side->name);
  if (theme.needs.empty()) return lines;
  if (theme.incidents != nullptr) {
    const Duration tempo = guessed_tempo(sim.scene(), sim.choices.tempo);
    lines += fmt::format("tempo: about {}\n",
                         format_duration(std::chrono::ceil<std::chrono::milliseconds>(tempo)));
  }
  if (!sim.can_faults_wait()) return lines;
  return lines + fmt::format("faults begin: {}\n",
                             sim.choices.faults_wait ? "when the system works" : "at the start");
}

// ", 2.5 a minute, for 60ms..2.16s", as far as the seed has chosen that.
std::string strength_text(const Strength& strength, const KindProfile& profile) {
  std::string text;
  if (!profile.rate) {
    const std::int64_t tenths = std::chrono::minutes(10) * std::int64_t{strength.rate.count} *
                                static_cast<std::int64_t>(strength.weight) / strength.rate.per;
    text += fmt::format(", {}.{} a minute", tenths / 10, tenths % 10);
  }
  if (profile.longest.count() > 0) return text;
  return text + fmt::format(", for {}..{}", format_duration(shortest_of(strength.shortest)),
                            format_duration(longest_of(strength.longest)));
}

std::string kind_lines(const Simulation::Impl& sim) {
  const SeedChoices& choices = sim.choices;
  const FaultScene scene = sim.scene();
  std::string lines;
  std::string at_base_rate;
  for (const RandomKind& each : choices.random_kinds) {
    const KindProfile& profile = sim.scenario.profile.of(each.kind);
    if (!each.is_possible_in(scene) || profile.count_max == 0U ||
        is_spared_damage(each.kind, sim.description, sim.scenario, choices))
      continue;
    const std::string_view name = fault_kind_label(each.kind);
    if (choices.theme->varies_strength) {
      lines += fmt::format("at random times: {}{}\n", name, strength_text(each.strength, profile));
    } else if (choices.theme->adapts && !choices.enabled.by_name() && profile == KindProfile()) {
      at_base_rate.append(at_base_rate.empty() ? "" : ", ").append(name);
    }
  }
  return at_base_rate.empty() ? lines : fmt::format("at random times: {}\n", at_base_rate);
}

}  // namespace

std::string choice_lines(const WorldDescription& world, const Scenario& scenario,
                         std::uint64_t seed) {
  Simulation::Impl sim(world, scenario, seed, nullptr);
  if (sim.build()) return {};
  std::string lines = size_lines(scenario, sim.scenario) + timing_lines(sim);
  if (!sim.choices.enabled.empty()) lines += theme_lines(sim) + kind_lines(sim);
  if (!scenario.broken.empty()) return lines;
  for (const BrokenHost& each : CoreLiveness(sim).choose())
    lines += fmt::format("stays broken: {}\n", to_line(each, sim.world().host_name(each.host)));
  return lines;
}

}  // namespace piccolo::sim
