#pragma once

// What the code that raises a `WorldFailure` knows about it besides its text.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/net_sim/detail/failure_origin.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

struct FailureSource {
  static const FailureSource& of(const World& world) noexcept;  // of `World::failure`
  // As `World::report_failure`, with this source.
  void report(World& world, std::string_view rule, std::string detail) const;

  FailureOrigin origin = FailureOrigin::check;
  std::optional<ProcessId> process = {};  // that has failed, or has noticed the failure
};

}  // namespace piccolo::detail
