#pragma once

// Explains a recovery that has timed out.

#include <functional>

#include "health_facts.hpp"

namespace piccolo::programs {

// Lists the requests that were never answered, with the fault that hit each: those of the last
// attempts of tests, `ready` and `final`, and those of other programs if a fault has hit them.
// `is_waiting` says whether a program has an open `@begin`; its requests are always listed.
piccolo::detail::RunFacts::Timeout unanswered_requests(
    const World& world, const HealthFacts& facts, const std::function<bool(ProcessId)>& is_waiting);

}  // namespace piccolo::programs
