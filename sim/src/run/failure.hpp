#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/net_sim/detail/failure_source.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

using piccolo::detail::Failure;
using piccolo::detail::FailureSource;

// Without a `detail`.
inline Violation violation_of(Failure::Origin origin, std::string invariant, std::string message,
                              Duration at) {
  return {.invariant = std::move(invariant),
          .detail = {},
          .at = at,
          .liveness = origin == Failure::Origin::worker_hang,
          .failure = {origin, std::move(message)}};
}

inline bool is_from(const Violation& violation, Failure::Origin origin) noexcept {
  return violation.failure.origin == origin;
}

// For files, in the order of `Failure::Origin`.
inline constexpr std::array<std::string_view, 9> origin_names{
    "check",      "exception",    "assertion",   "program_crash",    "iteration_limit",
    "unfinished", "worker_crash", "worker_hang", "determinism_check"};

inline std::string_view origin_name(const Violation& violation) {
  return origin_names.at(static_cast<std::size_t>(violation.failure.origin));
}

// The files of releases before 0.4.0 only have the name of the invariant.
inline void read_origin(std::string_view name, Violation& violation) {
  if (name.empty() && violation.invariant == "deterministic") name = "determinism_check";
  if (name.empty() && violation.invariant == "hang" && violation.liveness) name = "worker_hang";
  const auto* const found = std::ranges::find(origin_names, name);
  if (found != origin_names.end())
    violation.failure.origin = static_cast<Failure::Origin>(found - origin_names.begin());
}

}  // namespace piccolo::sim
