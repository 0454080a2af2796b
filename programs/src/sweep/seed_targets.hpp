#pragma once

// The targets that a sweep seed has left, and which of them each of its passes aims at.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "faults/suite_sweep.hpp"

namespace piccolo::programs {

class SeedTargets {
 public:
  using Target = piccolo::detail::SuiteSweep::Target;

  // `sweep` must outlive this. `number` is that of a `SuiteSeed`.
  SeedTargets(const piccolo::detail::SuiteSweep& sweep, std::uint64_t number);

  const piccolo::detail::SuiteSweep::Turn& turn() const noexcept { return turn_; }
  std::size_t achieved() const noexcept { return achieved_; }
  bool empty() const noexcept { return left_.empty(); }

  // At most one target of each part, sorted by their requests.
  std::vector<Target> begin_pass();
  // `faulted` are the requests at which the pass had faults, as far as was known then, and `hits`
  // what these have really hit. The pass has got as far as the part `reached`.
  void end_pass(std::span<const std::uint32_t> faulted, std::span<const Target> hits,
                std::uint32_t reached);

 private:
  struct Left {
    Target target;
    int misses = 0;
  };

  std::uint32_t part_of(Target target) const { return sweep_->requests[target.request].part; }
  bool is_deferred(const Left& each) const;

  const piccolo::detail::SuiteSweep* sweep_;
  piccolo::detail::SuiteSweep::Turn turn_;
  std::vector<Left> left_;
  std::vector<Target> aimed_;  // in this pass
  std::size_t achieved_ = 0;
  std::uint32_t first_part_ = 0;  // of the next pass
  bool has_used_start_ = false;
  // A fault at a request with such a context has kept a pass from reaching later targets.
  std::set<std::uint64_t> harmful_;
};

}  // namespace piccolo::programs
