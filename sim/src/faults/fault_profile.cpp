#include "piccolo/sim/fault_profile.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace piccolo {
namespace {

// The shortest fault lasts 10 ms. At a higher rate, faults would follow each other without a gap.
constexpr Duration period_min = std::chrono::milliseconds(10);

std::string complaint_about(const FaultRate& rate) {
  if (rate.per.count() <= 0) {
    return fmt::format("a rate of {} in {} is not valid; use a duration such as 1m", rate.count,
                       format_duration(Duration(0)));
  }
  if (rate.count <= rate.per / period_min) return {};
  return fmt::format("{} faults in {} are too many; use at most one per {}", rate.count,
                     format_duration(rate.per), format_duration(period_min));
}

}  // namespace

std::string complaint_about(const KindProfile& profile) {
  if (profile.from.count() < 0) return "faults cannot begin before 0s; use 0s or more";
  if (profile.until <= profile.from) {
    return fmt::format("faults cannot begin at or after {} and before {}; use a later end",
                       format_duration(profile.from),
                       format_duration(std::max(profile.until, Duration(0))));
  }
  if (profile.longest < profile.shortest ||
      (profile.shortest.count() <= 0 && profile.longest.count() != 0))
    return "faults must last more than 0s, and the shorter time comes first; use a range such as "
           "2s..8s";
  return profile.rate ? complaint_about(*profile.rate) : std::string();
}

}  // namespace piccolo
