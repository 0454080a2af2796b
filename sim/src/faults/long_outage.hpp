#pragma once

// The length of the one outage of the theme `long outage`.
//
// A program that doubles its delays retries at most as long after an outage as that has lasted. So
// the fault phase goes on without faults, until half of the recovery timeout covers the rest.

#include <cstdint>

#include "faults/system_traits.hpp"

namespace piccolo {

class LongOutage {
 public:
  LongOutage(std::uint64_t seed, const SystemTraits& traits) noexcept;

  // Of a fault phase that has room for it.
  Duration phase() const noexcept;
  // If so much of the fault phase is left when it begins.
  Duration length_within(Duration left) const noexcept;

 private:
  Duration length_;
  Duration patience_;
};

}  // namespace piccolo
