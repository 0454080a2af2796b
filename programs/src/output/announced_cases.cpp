#include "announced_cases.hpp"

#include <algorithm>

#include "checks/fail_line.hpp"
#include "message_lines.hpp"

namespace piccolo::programs {

void AnnouncedCases::wrote(int process, std::string_view text, TimePoint now) {
  constexpr std::string_view begins = "=== RUN ";
  constexpr std::size_t cases_max = 100'000;
  if (!text.contains("=== ") && !text.contains("--- ")) return;
  for (std::string_view line : lines_in(text)) {
    if (line.starts_with('\x16')) line.remove_prefix(1);  // for test2json, since Go 1.20
    is_ambiguous_ |= line.starts_with("=== PAUSE ") || runs_.size() == cases_max;
    const bool is_end = line.starts_with("--- PASS: ") || line.starts_with("--- FAIL: ") ||
                        line.starts_with("--- SKIP: ");
    if (is_ambiguous_ || (!is_end && !line.starts_with(begins))) continue;
    if (const auto ended = current_.extract(process)) runs_.at(ended.mapped()).until = now;
    if (is_end) continue;
    const auto [run, is_new] =
        runs_.try_emplace(std::string(without_blanks(line.substr(begins.size()))), Run{now});
    is_ambiguous_ = !is_new;
    current_[process] = run->first;
  }
}

std::optional<std::vector<TimeSpan>> AnnouncedCases::spans_of(
    std::span<const JunitFile::Case> cases, TimePoint now) const {
  if (is_ambiguous_ || cases.empty()) return std::nullopt;
  std::vector<TimeSpan> spans;
  for (const JunitFile::Case& each : cases) {
    const auto found = runs_.find(each.name);
    if (found == runs_.end()) return std::nullopt;
    spans.push_back({found->second.from, found->second.until.value_or(now)});
  }
  std::vector<TimeSpan> sorted = spans;
  std::ranges::sort(sorted, {}, [](TimeSpan each) { return std::pair(each.from, each.until); });
  const auto overlap = [](TimeSpan one, TimeSpan next) { return next.from < one.until; };
  if (std::ranges::adjacent_find(sorted, overlap) != sorted.end()) return std::nullopt;
  return spans;
}

}  // namespace piccolo::programs
