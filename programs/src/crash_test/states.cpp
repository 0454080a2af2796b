#include "states.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/random.hpp"

namespace piccolo::programs::crash_test {
namespace {

// Different losses often leave the same state, and each of them takes time.
constexpr std::uint64_t tries_for_all = 20;
constexpr std::uint64_t tries_for_sample = 5;

// Counts like an odometer. False after the last.
bool advance(StateId& id, const std::vector<std::uint64_t>& options) {
  while (!id.choices.empty() && id.choices.back() + 1 == options[id.choices.size() - 1])
    id.choices.pop_back();
  if (id.choices.empty()) return false;
  ++id.choices.back();
  return true;
}

// Most bugs need one loss, or that of all data, and not that of the names, which are asked first.
class RandomLoss {
 public:
  RandomLoss(Draws& draws, std::size_t usual_choices)
      : draws_(draws),
        loses_one_in_(std::uint64_t{1} << draws.below(4)),
        only_at_(draws.chance(1, 2) ? draws.below(usual_choices) : SIZE_MAX) {}

  std::uint64_t operator()(std::uint64_t options) {
    const std::size_t position = asked_++;
    const std::uint64_t one_in = position == 0 ? 4 : loses_one_in_;
    if (only_at_ == SIZE_MAX ? !draws_.chance(1, one_in) : position != only_at_) return 0;
    return draws_.chance(1, 3) ? options - 1 : draws_.between(1, options - 1);
  }

 private:
  Draws& draws_;
  std::uint64_t loses_one_in_;
  std::size_t only_at_;
  std::size_t asked_ = 0;
};

}  // namespace

State States::make(std::size_t step, const ChooseLoss& choose) const {
  State state;
  state.id.step = step;
  const ChooseLoss note = [&](std::uint64_t options) {
    state.options.push_back(options);
    return state.id.choices.emplace_back(std::min(choose(options), options - 1));
  };
  const CrashPoint& point = recording_.points.at(step);
  state.outcome = after_power_loss(point.disk, point.at, file_system_, note, tears_);
  state.key = mix(hash_image(state.outcome.image), recording_.step(step).output_bytes);
  if (const auto& text = recording_.step(step).unfinished)
    state.key = mix(state.key, site_hash(*text));
  return state;
}

State States::make(const StateId& id) const {
  return make(id.step, [&id, at = std::size_t{0}](std::uint64_t) mutable {
    return at < id.choices.size() ? id.choices[at++] : 0;
  });
}

// Knuth's estimate of the leaves of a tree: the product of the options along a random path.
bool States::seems_beyond(std::uint64_t outcomes_max) const {
  constexpr std::uint64_t paths = 4;
  constexpr std::uint64_t margin = 16;
  const std::uint64_t limit = outcomes_max * paths * margin;
  Draws draws(0);
  std::uint64_t sum = 0;
  for (const auto& [step, point] : recording_.points) {
    for (std::uint64_t path = 0; path < paths; ++path) {
      const State state = make(step, [&](std::uint64_t options) { return draws.below(options); });
      std::uint64_t product = 1;
      for (const std::uint64_t options : state.options)
        product = std::min(product * options, limit);
      sum += product;
      if (sum >= limit) return true;
    }
  }
  return false;
}

std::optional<std::vector<StateId>> States::list_all(std::size_t most) const {
  const std::uint64_t tries_max = most * tries_for_all;
  if (seems_beyond(tries_max)) return std::nullopt;
  std::vector<StateId> ids;
  std::set<std::uint64_t> keys;
  std::uint64_t tries = 0;
  const auto add = [&](const State& state) {
    if (keys.insert(state.key).second) ids.push_back(state.id);
    return ids.size() <= most && ++tries <= tries_max;
  };
  for (const auto& [step, point] : recording_.points) {
    if (!add(make({step}))) return std::nullopt;
  }
  for (const auto& [step, point] : recording_.points) {
    for (State state = make({step}); advance(state.id, state.options);) {
      state = make(state.id);
      if (!add(state)) return std::nullopt;
    }
  }
  return ids;
}

// Up to half of the samples are kills.
void States::sample(std::size_t most, std::uint64_t seed,
                    const std::function<bool(const State&)>& visit) const {
  std::set<std::uint64_t> keys;
  const auto goes_on = [&](const State& state) {
    return !keys.insert(state.key).second || (visit(state) && keys.size() < most);
  };
  std::vector<std::pair<std::size_t, std::size_t>> risky;  // steps, and their numbers of choices
  const std::size_t kills = std::max<std::size_t>(most / 2, 1);
  std::size_t seen = 0;
  for (const auto& [step, point] : recording_.points) {
    const State state = make({step});
    if (++seen * kills % recording_.points.size() < kills && !goes_on(state)) return;
    if (!state.options.empty()) risky.emplace_back(step, state.options.size());
  }
  Draws draws = Random(seed).stream("crash states");
  for (std::uint64_t tries = 0; tries < most * tries_for_sample && !risky.empty(); ++tries) {
    // The last steps are those that replace or remove old files.
    const std::size_t from_end = draws.below(draws.chance(1, 4) ? 8 : risky.size()) % risky.size();
    const auto [step, choices] = risky[risky.size() - 1 - from_end];
    if (!goes_on(make(step, RandomLoss(draws, choices)))) return;
  }
}

std::set<std::size_t> States::lost_steps(const State& state) const {
  std::set<std::size_t> steps;
  for (const std::uint64_t change : state.outcome.lost_changes)
    steps.insert(recording_.step_of_change(change));
  return steps;
}

}  // namespace piccolo::programs::crash_test
