#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include "piccolo/net_sim/detail/failure_origin.hpp"

namespace piccolo {

// A program can throw this to end the run with a rule of its own (`WorldFailure`).
class RuleFailed : public std::runtime_error {
 public:
  RuleFailed(std::string broken, const std::string& detail, std::string with_cause = {})
      : std::runtime_error(detail), rule(std::move(broken)), cause(std::move(with_cause)) {}
  // For Piccolo's own components.
  RuleFailed(piccolo::detail::FailureOrigin from, std::string broken, const std::string& detail,
             std::string with_cause = {})
      : RuleFailed(std::move(broken), detail, std::move(with_cause)) {
    origin_ = from;
  }
  piccolo::detail::FailureOrigin origin() const noexcept { return origin_; }

  std::string rule;
  std::string cause;  // as in `WorldFailure`

 private:
  piccolo::detail::FailureOrigin origin_ = piccolo::detail::FailureOrigin::check;
};

}  // namespace piccolo
