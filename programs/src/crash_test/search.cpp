#include "search.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "piccolo/sim/usage.hpp"

namespace piccolo::programs::crash_test {
namespace {

void show_progress(std::string_view text) {
  if (::isatty(STDERR_FILENO) == 1)
    static_cast<void>(std::fputs(fmt::format("\r\x1b[K{}", text).c_str(), stderr));
}

}  // namespace

FinishedProgram Search::run_check(const State& state) {
  return runner_.check(
      state.outcome.image, recording_.output_until(state.id.step), sim::exit_failed,
      fmt::format("\nthe check hangs after {}: it did not end within {} of CPU time "
                  "(`--timeout`)\n  repeat: {}\n",
                  describe_crash(recording_, state.id), format_duration(options_.timeout),
                  options_.command_to_repeat(state.id)));
}

bool Search::fails(const State& state) {
  if (const auto known = failed_.find(state.key); known != failed_.end()) return known->second;
  const FinishedProgram check = run_check(state);
  has_hung_ = has_hung_ || (!check.code && check.failure.empty());
  return failed_[state.key] = !check.succeeded();
}

Findings Search::check_states() {
  show_progress("listing the states");
  const auto all = states_.list_all(options_.states_max);
  Findings findings = all ? check_all(*all) : check_sample();
  show_progress("");
  return findings;
}

Findings Search::check_all(const std::vector<StateId>& ids) {
  Findings findings;
  std::vector<StateId> failures;
  for (const StateId& id : ids) {
    if (has_hung_) break;
    show_progress(fmt::format("state {} of {}", ++findings.checked, ids.size()));
    if (fails(states_.make(id))) failures.push_back(id);
  }
  findings.failed = failures.size();
  findings.is_exhaustive = recording_.has_all_points && findings.checked == ids.size();
  if (failures.empty()) return findings;
  if (failures.front().is_kill()) findings.examples.push_back(failures.front());
  if (const auto id = simplest_power_loss(failures)) findings.examples.push_back(*id);
  return findings;
}

Findings Search::check_sample() {
  Findings findings;
  findings.is_sample = true;
  states_.sample(options_.samples, options_.seed, [&](const State& state) {
    show_progress(fmt::format("sample {} of {}", ++findings.checked, options_.samples));
    if (!fails(state)) return true;
    findings.failed = 1;
    findings.examples = {has_hung_ ? state.id : simplify(state.id)};
    return false;
  });
  return findings;
}

// At the earliest step, that step is a part of the cause. A sync does not help where a kill fails,
// too.
std::optional<StateId> Search::simplest_power_loss(const std::vector<StateId>& failures) const {
  std::set<std::size_t> failing_kills;
  std::optional<StateId> best;
  std::tuple<std::size_t, std::size_t, std::size_t> best_cost;
  for (const StateId& id : failures) {
    if (id.is_kill()) failing_kills.insert(id.step);
    if (id.is_kill() || (best && id.step > best->step)) continue;
    const State state = states_.make(id);
    const std::set<std::size_t> lost = states_.lost_steps(state);
    const std::size_t first = lost.empty() ? id.step : *lost.begin();
    const auto kill = failing_kills.lower_bound(first - 1);
    if (kill != failing_kills.end() && *kill <= id.step) continue;
    const std::tuple cost(lost.size(), id.step - first, state.outcome.losses.size());
    if (best && cost >= best_cost) continue;
    best = id;
    best_cost = cost;
  }
  return best;
}

StateId Search::simplify(StateId id) {
  return with_fewer_losses(at_earlier_step(with_fewer_losses(std::move(id))));
}

// Takes back ever smaller runs of the choices, while the check still fails.
StateId Search::with_fewer_losses(StateId id) {
  constexpr std::size_t checks_max = 100;
  const std::size_t limit = failed_.size() + checks_max;
  for (std::size_t run = std::bit_ceil(id.choices.size()); run > 0; run /= 2) {
    for (std::size_t at = 0; at < id.choices.size() && failed_.size() < limit; at += run) {
      StateId fewer = id;
      std::fill_n(&fewer.choices[at], std::min(run, id.choices.size() - at), 0);
      if (fewer.choices == id.choices) continue;
      if (const State state = states_.make(fewer); fails(state)) id = state.id;
    }
  }
  return id;
}

// Other files have other choices at that step, which shifts the positions.
std::optional<State> Search::same_loss_at(std::size_t step, const StateId& id) const {
  constexpr std::ptrdiff_t shift_max = 32;
  const std::set<std::size_t> lost = states_.lost_steps(states_.make(id));
  if (lost.empty()) return states_.make({step});
  if (step < *lost.begin()) return std::nullopt;
  const auto first = std::ranges::find_if(id.choices, [](std::uint64_t each) { return each != 0; });
  for (std::ptrdiff_t tried = 0; tried <= 2 * shift_max; ++tried) {
    const std::ptrdiff_t shift = tried % 2 == 0 ? tried / 2 : -(tried + 1) / 2;
    const std::ptrdiff_t position = first - id.choices.begin() + shift;
    if (position < 0) continue;
    StateId shifted{step, std::vector<std::uint64_t>(static_cast<std::size_t>(position))};
    shifted.choices.insert(shifted.choices.end(), first, id.choices.end());
    State state = states_.make(shifted);
    if (states_.lost_steps(state).contains(*lost.begin())) return state;
  }
  return std::nullopt;
}

StateId Search::at_earlier_step(StateId id) {
  const auto& points = recording_.points;
  for (std::size_t back = std::bit_floor(id.step); back > 0; back /= 2) {
    if (back >= id.step) continue;
    const auto point = points.lower_bound(id.step - back);
    if (point->first == id.step) continue;
    if (const auto state = same_loss_at(point->first, id); state && fails(*state)) id = state->id;
  }
  return id;
}

CheckedState Search::examine(const StateId& id) {
  CheckedState checked{states_.make(id), {}, {}};
  checked.lost_steps = states_.lost_steps(checked.state);
  checked.check = run_check(checked.state);
  if (!id.is_kill() || checked.check.succeeded() || has_hung_) return checked;
  const auto& points = recording_.points;
  const auto next = std::find_if(points.upper_bound(id.step), points.end(), [this](const auto& at) {
    return !fails(states_.make({at.first}));
  });
  if (next != points.end()) checked.repaired_by = next->first;
  return checked;
}

}  // namespace piccolo::programs::crash_test
