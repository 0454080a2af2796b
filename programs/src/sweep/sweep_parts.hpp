#pragma once

// Turns the requests of a pass without faults into the requests and the parts of a sweep.

#include <span>

#include "health/suite_passes.hpp"
#include "request_marks.hpp"

namespace piccolo::programs {

// `other` is another pass, which shows what varies. The result has no requests if none had a reply.
SuiteSweep divide_pass(std::span<const SuiteRequest> pass, const SuitePasses::Results& results,
                       std::span<const SuiteRequest> other, bool is_by_kind);

}  // namespace piccolo::programs
