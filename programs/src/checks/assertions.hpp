#pragma once

// The assertions of Antithesis' SDKs. Those with the same message are one property.

#include <map>
#include <string>
#include <utility>

#include "assertion_line.hpp"
#include "judge.hpp"

namespace piccolo::programs {

class Assertions {
 public:
  explicit Assertions(Judge& judge) noexcept : judge_(judge) {}

  void take(ProcessId process, const AssertionLine& assertion);

 private:
  void require(const AssertionLine& assertion, bool is_met);

  Judge& judge_;
  std::map<std::pair<std::string, AssertionLine::Type>, bool> is_met_;
};

}  // namespace piccolo::programs
