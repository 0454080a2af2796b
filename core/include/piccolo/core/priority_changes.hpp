#pragma once

// The change points of pct (`ready_order.hpp`): the moments when the fiber that would run next gets
// a lower priority than the others. Only the executor and its tests need this header.
//
// Burckhardt and others count all steps of the program and choose each change point uniformly from
// these k steps. Here, only decisions count, that is, moments when a fiber is chosen while another
// one is ready, too. No other moment can change the order. Since k is unknown before the run, a
// change point is drawn uniformly from `magnitudes` powers of two, then uniformly within that
// power. So it falls on decision s with p >= 1 / (magnitudes * s). With n fibers, a seed finds a
// bug of depth d that needs the first k decisions with
//     p >= 1/n * (1 / (magnitudes * k))^(d-1)
// regardless of the length of the run.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace piccolo {

class PriorityChanges {
 public:
  // There are no change points after 2^16 decisions. A node makes fewer in a simulated minute, and
  // each additional magnitude would lower the probability of all others.
  static constexpr std::uint64_t magnitudes = 16;

  PriorityChanges() = default;  // none
  // Creates `count` change points. Each depends only on the seed and its index.
  PriorityChanges(std::uint64_t seed, std::size_t count);

  // Replaces the change points by those of another seed, and skips those that are already in the
  // past.
  void redraw(std::uint64_t seed);

  // Counts the next decision.
  void count_decision() noexcept { ++decisions_; }
  // Returns the next change at the current decision, if there is one: the level that the fiber
  // gets. Fibers with a higher level run later. The levels are the indices, and therefore
  // independent of the moments: of two lowered fibers, either one may run later.
  std::optional<std::uint64_t> take_due_change() noexcept;

#if __has_include("piccolo/compat/priority_changes.inc")
#include "piccolo/compat/priority_changes.inc"
#endif

 private:
  struct Change {
    std::uint64_t decision;
    std::uint64_t level;
    auto operator<=>(const Change&) const = default;
  };

  std::vector<Change> changes_;  // sorted by decision
  std::size_t next_ = 0;
  std::uint64_t decisions_ = 0;
};

}  // namespace piccolo
