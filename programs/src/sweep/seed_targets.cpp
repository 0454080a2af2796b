#include "seed_targets.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::programs {

SeedTargets::SeedTargets(const piccolo::detail::SuiteSweep& sweep, std::uint64_t number)
    : sweep_(&sweep), turn_(sweep.turn(number)) {
  for (const Target each : turn_.targets) left_.push_back({each});
  if (turn_.round == 0 || left_.empty()) return;
  first_part_ = part_of(turn_.targets[turn_.start]);
  has_used_start_ = true;
  const auto start = left_.begin() + static_cast<std::ptrdiff_t>(turn_.start);
  const auto first = std::ranges::find(left_, first_part_,
                                       [this](const Left& each) { return part_of(each.target); });
  std::rotate(first, start, start + 1);
}

bool SeedTargets::is_deferred(const Left& each) const {
  return harmful_.contains(sweep_->context_of(each.target.request));
}

// A harmful fault takes a whole pass, so those wait until the others are done.
std::vector<SeedTargets::Target> SeedTargets::begin_pass() {
  const bool defers =
      !std::ranges::all_of(left_, [this](const Left& each) { return is_deferred(each); });
  aimed_.clear();
  for (const std::uint32_t first_part : {first_part_, 0U}) {
    for (const Left& each : left_) {
      const std::uint32_t part = part_of(each.target);
      if (part < first_part || (defers && is_deferred(each))) continue;
      if (aimed_.empty() || part_of(aimed_.back()) != part) aimed_.push_back(each.target);
    }
    if (!aimed_.empty()) break;
  }
  return aimed_;
}

void SeedTargets::end_pass(std::span<const std::uint32_t> faulted, std::span<const Target> hits,
                           std::uint32_t reached) {
  constexpr int misses_max = 3;
  achieved_ += std::erase_if(
      left_, [hits](const Left& each) { return std::ranges::count(hits, each.target) > 0; });
  first_part_ = 0;
  std::optional<std::uint32_t> suspect;  // the last fault before the previous miss
  for (const Target target : aimed_) {
    const auto missed = std::ranges::find(left_, target, &Left::target);
    if (missed == left_.end()) continue;
    std::optional<std::uint32_t> before;
    for (const std::uint32_t each : faulted) {
      if (each < target.request) before = std::max(before.value_or(0), each);
    }
    const bool is_ordered = target.request < sweep_->ordered;
    const bool was_cut_off = before && is_ordered && part_of(target) > reached;
    // A single miss can also mean that two parts share a case.
    if (before && is_ordered && (std::exchange(suspect, before) == before || was_cut_off))
      harmful_.insert(sweep_->context_of(*before));
    if (was_cut_off && first_part_ == 0) first_part_ = part_of(target);
    // If no fault has come before it, this seed cannot reach it at all.
    if (!was_cut_off &&
        (++missed->misses == misses_max || (!before && is_ordered) || faulted.empty()))
      left_.erase(missed);
  }
  if (first_part_ != 0 && !std::exchange(has_used_start_, true))
    first_part_ = std::max(first_part_, part_of(turn_.targets[turn_.start]));
}

}  // namespace piccolo::programs
