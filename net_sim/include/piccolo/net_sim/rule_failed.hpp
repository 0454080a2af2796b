#pragma once

#include <stdexcept>
#include <string>
#include <utility>

namespace piccolo {

// A program can throw this to end the run with a rule of its own (`WorldFailure`).
class RuleFailed : public std::runtime_error {
 public:
  RuleFailed(std::string broken, const std::string& detail, std::string with_cause = {})
      : std::runtime_error(detail), rule(std::move(broken)), cause(std::move(with_cause)) {}
  std::string rule;
  std::string cause;  // as in `WorldFailure`
};

}  // namespace piccolo
