#pragma once

#include <cstdint>

namespace piccolo::store {

// How often clients send short requests. Clients with much work are throttled accordingly.
enum class Contention : std::uint8_t {
  none = 0,
  low = 1,   // at least 16 times a second: more than a monitor's occasional request
  high = 2,  // at least 160 times a second
};

}  // namespace piccolo::store
