#pragma once

// Explains a recovery that has timed out.

#include "health_facts.hpp"

namespace piccolo::programs {

// Lists the requests that were never answered, with the faults that hit each: those of the last
// attempts of tests, `ready` and `final`, and those of other programs if a fault has hit them.
piccolo::detail::RunFacts::Timeout unanswered_requests(const World& world,
                                                       const HealthFacts& facts);

}  // namespace piccolo::programs
