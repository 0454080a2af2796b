#pragma once

// The assertions of Antithesis' SDKs. Those with the same message are one property.

#include <map>
#include <set>
#include <string>
#include <utility>

#include "assertion_line.hpp"
#include "judge.hpp"

namespace piccolo::programs {

class Assertions {
 public:
  explicit Assertions(Judge& judge) noexcept : judge_(judge) {}

  void take(const LineOrigin& origin, const AssertionLine& assertion);

 private:
  void require(const AssertionLine& assertion, bool is_met);

  Judge& judge_;
  std::map<std::pair<std::string, AssertionLine::Type>, bool> is_met_;
  std::set<std::string> listed_;  // the messages that the summary names
};

}  // namespace piccolo::programs
