#include "scheduler/policy.hpp"

#include <algorithm>
#include <array>

namespace piccolo::posix {
namespace {

std::uint32_t power_of_two(Draws& random, std::uint64_t least, std::uint64_t most) noexcept {
  return 1U << random.between(least, most);
}

// So that a fault list is easy to read.
Duration with_two_digits(Duration time) noexcept {
  Duration unit(1);
  while (time >= 100 * unit) unit *= 10;
  return time - time % unit;
}

}  // namespace

SchedulingPolicy::SchedulingPolicy(std::uint64_t seed,
                                   const piccolo::detail::Preemptions& plan) noexcept {
  using Depth = piccolo::detail::PreemptionDepth;
  Draws random = Random(seed).stream("scheduling policy");
  const auto turn = plan.turn(seed);
  const Depth depth = turn.depth;
  const bool is_stress_test = plan.is_stress_test;
  // Fewer kinds of points make it likelier that no other preemption undoes the one that matters.
  const auto rarity = [&](Depth of, std::uint64_t rarest) {
    const bool is_used =
        depth == of || (depth > of && depth != Depth::point && random.chance(1, 2));
    return is_used ? power_of_two(random, 1, rarest) : 0;
  };
  at_calls = {rarity(Depth::calls, 6)};
  // Locks are passed often, so many short delays find more there than a few long ones.
  at_atomics = {rarity(Depth::atomics, 3), 32, is_stress_test ? 2U : 8U};
  at_accesses = {rarity(Depth::accesses, 3)};
  point_rarity = is_stress_test ? power_of_two(random, 0, 1) : power_of_two(random, 2, 4);
  spares_half = random.chance(1, 4) || depth == Depth::wakes;
  delay_halvings = pick(std::array{0U, 0U, 3U, 7U}, Draws(random.next()));
  sampled_bytes = power_of_two(random, 19, 21);
  // The races of a server can be in a library such as SQLite. In a test, libraries dilute its
  // points.
  samples_libraries = !is_stress_test || (depth != Depth::point && random.chance(1, 2));
  samples_c_library = samples_libraries && depth != Depth::point && random.chance(1, 6);
  passes_per_point =
      depth == Depth::accesses ? power_of_two(random, 2, 6) : power_of_two(random, 5, 8);
  // Limits the passes in libraries, because those of Go fill large maps before `main`.
  if (is_stress_test && samples_libraries && depth == Depth::accesses)
    passes_per_point = std::min(passes_per_point, 8U);
  passes = is_stress_test             ? power_of_two(random, 12, 14)
           : depth == Depth::accesses ? power_of_two(random, 11, 13)
                                      : 1024;
  calls_per_pass = is_stress_test ? 16 : 128;
  // Linux often runs the woken thread first, which shows what the waker has left unfinished.
  if (depth == Depth::wakes) at_wakes = {1, 256};
  if (depth != Depth::point) return;
  point_turn = turn.number;
  point_rarity = 1;
  at_accesses = {1, power_of_two(random, 0, 4)};
  spares_half = random.chance(1, 8);
  passes_per_point = power_of_two(random, 4, 10);
  has_priorities = random.chance(1, 8);
}

bool PreemptionRate::preempts(Draws& random, std::uint64_t pass) const noexcept {
  return rarity != 0 &&
         random.chance(first_passes, rarity * std::max<std::uint64_t>(pass, first_passes));
}

// Timers fire when no thread can run, so among short preemptions, the length is the priority.
Duration SchedulingPolicy::length(Draws& random, Duration longest,
                                  bool can_others_run) const noexcept {
  // A long delay can outlast all that the others have to do.
  const std::uint64_t halvings = delay_halvings + random.below(3);
  const Duration most =
      longest / (1U << (random.chance(1, 3) ? std::max<std::uint64_t>(halvings, 6) : halvings));
  if (most < 2 * shortest_delay || (has_priorities && can_others_run && random.chance(1, 2)))
    return with_two_digits(random.between(Duration(1), shortest_delay - Duration(1)));
  return with_two_digits(random.between(most / 2, most));
}

}  // namespace piccolo::posix
