#include "faults/long_outage.hpp"

#include <algorithm>

#include "faults/tuning.hpp"

namespace piccolo {
namespace {

using tuning::long_outages;

Duration draw_outage_length(Draws draws) noexcept {
  const Duration least = tuning::one_of(long_outages.shortest, draws);
  return std::chrono::floor<std::chrono::milliseconds>(draws.between(least, 2 * least));
}

}  // namespace

LongOutage::LongOutage(std::uint64_t seed, const SystemTraits& traits) noexcept
    : length_(draw_outage_length(Random(seed).stream("long outage"))),
      patience_(traits.recovery_timeout / 2) {}

Duration LongOutage::phase() const noexcept {
  const Duration calm = std::max(long_outages.calm_min, length_ - patience_);
  return std::chrono::ceil<std::chrono::seconds>(long_outages.waits_for_work +
                                                 long_outages.begins_within + length_ + calm);
}

Duration LongOutage::length_within(Duration left) const noexcept {
  const Duration calm_min = std::min(long_outages.calm_min, left / 3);
  return std::chrono::floor<std::chrono::milliseconds>(
      std::min({length_, left - calm_min, (left + patience_) / 2}));
}

}  // namespace piccolo
