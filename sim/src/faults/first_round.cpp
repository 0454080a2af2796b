#include "faults/first_round.hpp"

#include <array>

#include "faults/tuning.hpp"

namespace piccolo {
namespace {

using enum Theme::Target;

template <FaultKind Kind>
constexpr std::array just{Kind};

template <FaultKind Kind>
constexpr Theme trial(Theme::Target target, void (Incidents::*incidents)() = nullptr) {
  const bool is_random = Kind != FaultKind::dead_flow;  // only clients must notice that one
  return {.name = "one kind",
          .needs = just<Kind>,
          .incidents = incidents,
          .background = std::span(just<Kind>).first(is_random ? 1 : 0),
          .target = target,
          .phase = Theme::Phase::brief};
}

template <FaultKind Kind>
constexpr Theme long_trial(void (Incidents::*incidents)()) {
  return {.name = "long outage",
          .needs = just<Kind>,
          .incidents = incidents,
          .target = network,
          .phase = Theme::Phase::of_long_outage};
}

// Those that have found the most bugs come first.
constexpr std::array trials{
    trial<FaultKind::hup>(network, &Incidents::broken_connections),
    trial<FaultKind::full_disk>(untrusted_node, &Incidents::full_disks),
    trial<FaultKind::dead_flow>(network, &Incidents::dead_connections),
    trial<FaultKind::stop>(anything, &Incidents::deployments),
    long_trial<FaultKind::crash>(&Incidents::long_restart),
    trial<FaultKind::power_loss>(untrusted_node, &Incidents::blackouts),
    trial<FaultKind::disk_error>(untrusted_node, &Incidents::disk_errors),
    trial<FaultKind::crash>(untrusted_node, &Incidents::restarts),
    trial<FaultKind::pause>(anything, &Incidents::clocks),
    trial<FaultKind::partition>(network),
    long_trial<FaultKind::slow_disk>(&Incidents::long_disk_stall),
    trial<FaultKind::pause>(network, &Incidents::paused_client),
    trial<FaultKind::slow_disk>(anything),
    trial<FaultKind::hold>(network),
    trial<FaultKind::refuse>(network),
    trial<FaultKind::clock_step>(anything, &Incidents::clocks),
    trial<FaultKind::short_io>(anything),
    trial<FaultKind::names>(network),
    trial<FaultKind::no_descriptors>(untrusted_node),
    trial<FaultKind::filter>(network),
    trial<FaultKind::delay>(network),
    trial<FaultKind::loss>(network),
    trial<FaultKind::dead_address>(network),
    trial<FaultKind::throttle>(network),
    trial<FaultKind::swizzle>(network),
    trial<FaultKind::port_taken>(untrusted_node),
    trial<FaultKind::clock_drift>(anything),
    trial<FaultKind::reorder>(network),
    trial<FaultKind::duplicate>(network),
};

}  // namespace

const Theme* theme_of_first_round(std::uint64_t seed, const FaultSet& kinds,
                                  const SystemTraits& traits) {
  const auto& tuned = tuning::first_round;
  if (!traits.runs_programs || kinds.by_name() || seed % tuned.period != tuned.first_seed)
    return nullptr;
  std::uint64_t earlier = seed / tuned.period;
  for (const Theme& each : trials) {
    const FaultKind kind = each.needs.front();
    const bool is_enabled = kinds.has(kind) || kinds.implies_for_programs(kind);
    if (is_enabled && each.can_affect(traits) && earlier-- == 0) return &each;
  }
  return nullptr;
}

}  // namespace piccolo
