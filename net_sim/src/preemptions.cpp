#include "piccolo/net_sim/detail/preemptions.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "process_instance.hpp"

namespace piccolo::detail {
namespace {

ProcessInstance& holder_of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder();
}

PreemptionDepths::Turn turn_in(std::span<const PreemptionDepth> cycle,
                               std::uint64_t seed) noexcept {
  const std::size_t place = seed % cycle.size();
  const auto count = [depth = cycle[place]](std::span<const PreemptionDepth> part) {
    return static_cast<std::uint64_t>(std::ranges::count(part, depth));
  };
  return {cycle[place], seed / cycle.size() * count(cycle) + count(cycle.first(place))};
}

}  // namespace

// In turn and not at random, so that a few consecutive seeds try each depth.
PreemptionDepths PreemptionDepths::of_seed(std::uint64_t seed) noexcept {
  using enum PreemptionDepth;
  constexpr std::array of_campaigns{nothing, atomics, accesses, calls,
                                    point,   atomics, accesses, point};
  constexpr std::array of_stress_tests{calls,   atomics, point,    accesses, wakes,
                                       atomics, point,   accesses, point,    point};
  return {turn_in(of_campaigns, seed), turn_in(of_stress_tests, seed)};
}

PreemptionDepths::Turn Preemptions::turn(std::uint64_t seed) const noexcept {
  const PreemptionDepths chosen = depths.value_or(PreemptionDepths::of_seed(seed));
  return is_stress_test ? chosen.in_stress_test : chosen.in_campaign;
}

Preemptions& Preemptions::of(const World& world) noexcept { return world.impl_->preemptions; }
Preemptions& Preemptions::of(Env& env) noexcept { return holder_of(env).world.preemptions; }
ProcessId Preemptions::process_of(Env& env) noexcept { return holder_of(env).process.id; }
std::uint64_t Preemptions::seed_of(Env& env) noexcept { return holder_of(env).world.seed; }

std::optional<Duration> Preemptions::now(Env& env) noexcept {
  const WorldImpl& world = holder_of(env).world;
  if (world.is_setting_up()) return std::nullopt;
  return world.trace.since_origin(world.now).time_since_epoch();
}

void Preemptions::count(Env& env, Duration length) noexcept {
  holder_of(env).world.fault_begins(FaultKind::preempt, process_of(env), length.count());
}

void Preemptions::count_effects(Env& env, std::uint64_t effects) noexcept {
  holder_of(env).world.faults[FaultKind::preempt].observed += effects;
}

void Preemptions::count_stall(Env& env) noexcept {
  holder_of(env).world.took_effect(FaultKind::pause, {holder_of(env).host.id});
}

}  // namespace piccolo::detail
