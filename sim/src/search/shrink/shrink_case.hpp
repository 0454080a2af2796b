#pragma once

#include <optional>

#include "piccolo/sim/detail/shrink.hpp"
#include "search/shrink/failing_case.hpp"
#include "search/shrink/trials.hpp"

namespace piccolo::sim {

// `start` spells out the seed of `limits`, whose run was `original`. Nothing if it does not fail as
// that did.
std::optional<ShrinkResult> shrink_case(const WorldDescription& world, FailingCase start,
                                        const Repro& limits, const RunResult& original,
                                        const ShrinkOptions& options, Trials& trials);

}  // namespace piccolo::sim
