#pragma once

// The moments at which a run leaves its world: its branch points, and its pauses for checkpoints.

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

class RunMoments {
 public:
  // The scenario must outlive this. Its future branch points can change.
  RunMoments(const Scenario& scenario, std::span<const Duration> pauses)
      : branches_(scenario.branches), pauses_(pauses.rbegin(), pauses.rend()) {}

  // `Duration::max()` if there is none.
  Duration next() const noexcept { return std::min(next_branch(), next_pause()); }
  Duration next_branch() const noexcept {
    return taken_ < branches_.size() ? branches_[taken_].at : Duration::max();
  }
  // A pause comes before the branch point of the same moment.
  bool is_pause_next() const noexcept { return next_pause() <= next_branch(); }
  void take_pause() noexcept { pauses_.pop_back(); }
  Scenario::Branch take_branch() noexcept { return branches_[taken_++]; }

  // Whether these have the branch points that were taken, and no other one before `now`.
  bool shares_past_with(std::span<const Scenario::Branch> other, Duration now) const {
    return other.size() >= taken_ && (other.size() == taken_ || other[taken_].at >= now) &&
           std::ranges::equal(other.first(taken_), std::span(branches_).first(taken_));
  }
  void pause_after(Duration now, std::span<const Duration> pauses) {
    pauses_.assign(pauses.rbegin(), pauses.rend());
    std::erase_if(pauses_, [now](Duration each) { return each <= now; });
  }

 private:
  Duration next_pause() const noexcept {
    return pauses_.empty() ? Duration::max() : pauses_.back();
  }

  const std::vector<Scenario::Branch>& branches_;
  std::size_t taken_ = 0;
  std::vector<Duration> pauses_;  // the next one last
};

}  // namespace piccolo::sim
