#include "search/sweep_seeds.hpp"

#include <algorithm>

#include "faults/suite_seeds.hpp"

namespace piccolo::sim {
namespace {

bool was_hit(const piccolo::detail::SuiteSweep& sweep, const RunTotals::Sweep& progress,
             piccolo::detail::SuiteSweep::Target target) {
  const auto& request = sweep.requests[target.request];
  const char hits = progress.parts.at(request.part).hits.at(request.number);
  return (hits & static_cast<char>(target.fault)) != 0;
}

}  // namespace

std::optional<std::uint64_t> SweepSeeds::seed_at(std::uint64_t position) const noexcept {
  const std::uint64_t number = Schedule::number_of(position);
  if (number > SuiteSeed::of(range_.last).number) return std::nullopt;
  const std::uint64_t seed = SuiteSeed{SuiteSeed::Kind::sweep, number}.seed();
  return seed >= range_.first && seed <= range_.last ? std::optional(seed) : std::nullopt;
}

// A seed surely reaches the target with which it begins, and about as many more as it has passes.
// So this looks for the later seeds of the slot that begin with one that is left. If the range has
// none, any seed of the slot may still help.
void SweepSeeds::add_for_slot(const Schedule& sweep, std::uint64_t position,
                              const RunTotals::Sweep* progress, std::set<std::uint64_t>& wave) {
  constexpr int tries_max = 2;
  const std::uint64_t slots = sweep.seeds_per_round();
  const std::uint64_t slot = position % slots;
  const Schedule::Turn turn = sweep.turn(Schedule::number_of(position));
  const std::size_t count = turn.targets.size();
  std::set<std::size_t> wanted;
  for (std::size_t index = 0, left = 0; progress != nullptr && index < count; ++index) {
    if (!was_hit(sweep, *progress, turn.targets[index]) &&
        tries_[{sweep.suite, slot, index}] < tries_max && left++ % sweep.passes_max == 0)
      wanted.insert(index);
  }
  if (progress != nullptr && wanted.empty()) return;
  const std::size_t all_wanted = wanted.size();
  std::optional<std::uint64_t> any;
  for (; !any || !wanted.empty(); position += slots) {
    const std::optional<std::uint64_t> seed = seed_at(position);
    if (!seed) break;
    if (taken_.contains(*seed)) continue;
    if (!any) any = seed;
    const std::size_t start = Schedule::start_in(position / slots, slot, count);
    if (wanted.erase(start) == 0) continue;
    ++tries_[{sweep.suite, slot, start}];
    wave.insert(*seed);
  }
  if (any && wanted.size() == all_wanted) wave.insert(*any);
}

std::vector<std::uint64_t> SweepSeeds::next_wave(const RunTotals& so_far) {
  std::uint64_t first =
      Schedule::position_from(SuiteSeed::of(std::max<std::uint64_t>(range_.first, 1)).number);
  if (!seed_at(first)) ++first;
  // Seeds that have not finished say nothing, and others would not finish either.
  if (!taken_.empty() && so_far.sweeps.size() != sweeps_.size()) return {};
  std::set<std::uint64_t> wave;
  for (std::size_t suite = 0; suite < sweeps_.size(); ++suite) {
    for (std::uint64_t slot = 0; slot < sweeps_[suite].seeds_per_round(); ++slot) {
      add_for_slot(sweeps_[suite], first + slot, taken_.empty() ? nullptr : &so_far.sweeps[suite],
                   wave);
    }
  }
  taken_.insert(wave.begin(), wave.end());
  return {wave.begin(), wave.end()};
}

}  // namespace piccolo::sim
