#include "case_times.hpp"

#include <algorithm>
#include <set>

namespace piccolo::programs {

std::vector<JunitFile::Case> innermost_cases(const JunitFile& file) {
  std::set<std::string> names;
  for (const JunitFile::Case& each : file.cases) names.insert(each.class_name + ' ' + each.name);
  std::vector<JunitFile::Case> cases = file.cases;
  std::erase_if(cases, [&names](const JunitFile::Case& each) {
    const std::string prefix = each.class_name + ' ' + each.name + '/';
    const auto child = names.lower_bound(prefix);
    return child != names.end() && child->starts_with(prefix);
  });
  return cases;
}

// A runner takes longer to start than to end, so cases that do not use the network at their edges
// are placed as late as possible. The time that no case accounts for is spread between them.
std::optional<std::vector<TimeSpan>> place_cases(std::span<const JunitFile::Case> cases,
                                                 TimeSpan pass, TimeSpan traffic) {
  constexpr Duration rounding = std::chrono::milliseconds(20);
  const Duration available = pass.until - pass.from;
  Duration total{0};
  for (const JunitFile::Case& each : cases) {
    total += each.time;
    if (total > available + available / 5 + rounding) return std::nullopt;
  }
  const TimePoint begin = std::max(pass.from, std::min(traffic.from, pass.until - total));
  const TimePoint end = std::min(pass.until, std::max(traffic.until, begin + total));
  const Duration gap = (end - begin - total) / std::max<std::int64_t>(std::ssize(cases), 1);
  std::vector<TimeSpan> spans;
  spans.reserve(cases.size());
  for (TimePoint next = begin + gap / 2; const JunitFile::Case& each : cases) {
    spans.push_back({next, next + each.time});
    next += each.time + gap;
  }
  return spans;
}

Duration error_of_places(std::span<const JunitFile::Case> cases, TimeSpan pass, TimeSpan traffic) {
  using namespace std::chrono_literals;
  Duration total{0};
  Duration resolution = 1s;
  for (const JunitFile::Case& each : cases) {
    total += each.time;
    while (each.time % resolution != Duration(0)) resolution /= 10;
  }
  const Duration in_use = traffic.until - traffic.from;
  const Duration unused = (pass.until - pass.from) - total;
  // Cases that last longer than their traffic can still be shifted within the pass.
  const Duration slack =
      in_use > total ? in_use - total : std::min(total - in_use, std::chrono::abs(unused));
  return slack + resolution;
}

}  // namespace piccolo::programs
