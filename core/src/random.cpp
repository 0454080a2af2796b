#include "piccolo/core/random.hpp"

#include <stdexcept>

namespace piccolo {

std::uint64_t Random::next_up_to(std::uint64_t most) const noexcept {
  return stream("Random::between", calls_++).between(0, most);
}

void Random::refuse_bounds() {
  throw std::invalid_argument(
      "random.between(low, high): `low` is above `high`, or negative while `high` is unsigned");
}

}  // namespace piccolo
