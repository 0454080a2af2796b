#include "assertions.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <string_view>

namespace piccolo::programs {

// `reachability` is "reachable" with `must_hit`, and "unreachable" without it. Its condition
// differs between the SDKs, and means nothing.
void Assertions::take(const LineOrigin& origin, const AssertionLine& assertion) {
  using Type = AssertionLine::Type;
  const bool is_unreachable = assertion.type == Type::reachability && !assertion.must_hit;
  const bool is_met = assertion.hit && (assertion.type != Type::sometimes || assertion.condition);
  if (assertion.must_hit || assertion.type == Type::sometimes) require(assertion, is_met);
  // A message may contain values, so their number needs a bound.
  constexpr std::size_t listed_max = 200;
  if (listed_.size() < listed_max) listed_.insert(assertion.message);
  // If it need not be reached, its failure does not count: a test must not expect it after a fix.
  judge_.evaluated(listed_.contains(assertion.message) ? assertion.message : "other assertions",
                   origin, assertion.hit && (assertion.must_hit || !assertion.has_failed()));
  if (!is_met) return;
  if (assertion.type != Type::always && !is_unreachable)
    return judge_.simulation.world().reached(origin.process, assertion.message);
  if (!assertion.has_failed()) return;
  std::string detail = judge_.who(origin.process);
  detail += is_unreachable ? " reached unreachable code" : " found the condition false";
  if (!assertion.place.empty()) detail += " at " + assertion.place;
  if (!assertion.details.empty()) detail += ": " + assertion.details;
  judge_.fail(assertion.message, std::move(detail));
}

void Assertions::require(const AssertionLine& assertion, bool is_met) {
  constexpr std::size_t assertions_max = 10'000;
  constexpr std::array<std::string_view, 3> kinds{"always", "sometimes", "reachable"};
  const auto [found, is_new] = is_met_.try_emplace({assertion.message, assertion.type}, false);
  found->second |= is_met;
  if (!is_new) return;
  if (is_met_.size() > assertions_max)
    throw BadLine("a run can have 10,000 different messages; put what varies into `details`");
  judge_.require(fmt::format("the {} assertion `{}` was never {}",
                             kinds.at(std::to_underlying(assertion.type)), assertion.message,
                             assertion.type == AssertionLine::Type::sometimes ? "true" : "reached"),
                 [&met = found->second] { return met; });
}

}  // namespace piccolo::programs
