#include "results/when_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "faults/readable_faults.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint32_t ppm_per_one = 1'000'000;
constexpr std::uint32_t bar_width = 30;
constexpr std::uint32_t nearly_all_ppm = 900'000;
constexpr std::size_t lines_max = 40;

std::uint64_t in_parts(std::uint64_t ppm, std::uint32_t parts) {
  return (ppm * parts + ppm_per_one / 2) / ppm_per_one;
}

std::uint64_t percent(std::uint64_t ppm) { return in_parts(ppm, 100); }

std::string percent_of(const DecisionPoint& point) {
  return fmt::format("{} %", percent(point.share_ppm()));
}

std::string moment(const DecisionPoint& point) {
  return point.at ? format_seconds(*point.at) + " s" : "other seeds";
}

std::string tell_point(const DecisionPoint& point, bool others) {
  const ShareBounds bounds = wilson_bounds(point.broke, point.runs);
  const std::string bar(in_parts(point.share_ppm(), bar_width), '#');
  std::string line = fmt::format(
      "{:>15}  |{:<{}}|  {:>5}  {:>8} %", moment(point), bar, bar_width, percent_of(point),
      fmt::format("{}..{}", percent(bounds.low_ppm), percent(bounds.high_ppm)));
  if (others && point.other > 0) {
    const std::uint64_t share = point.other * ppm_per_one / point.runs;
    line += fmt::format(" {:>7} %", percent(share));
  }
  return line + "\n";
}

std::string tell_curve(const Decision& decision) {
  const bool others = std::ranges::any_of(
      decision.points, [](const DecisionPoint& point) { return point.other > 0; });
  std::string text = fmt::format("{:>15}  {:<{}}  {:>5}  {:>10}{}\n", "continued from",
                                 "runs that fail in the same way", bar_width + 2, "", "95 % range",
                                 others ? "    other" : "");
  for (const DecisionPoint& point : decision.points) text += tell_point(point, others);
  return text;
}

std::string tell_lines(const std::vector<PrintedLine>& lines) {
  std::string text;
  for (std::size_t at = 0; at < std::min(lines.size(), lines_max); ++at) {
    text += readable_log_line(lines[at].text) + "\n";
  }
  if (lines.size() > lines_max) {
    text +=
        fmt::format("  and {} more lines; `replay` prints them all\n", lines.size() - lines_max);
  }
  return text;
}

// For an interval without log lines: the last line before it and the first one after it.
std::string tell_neighbours(const std::vector<PrintedLine>& log, const DecisionStep& step) {
  std::string text = "the log has no line in this interval; the nearest lines:\n";
  const auto after =
      std::ranges::find_if(log, [&](const PrintedLine& line) { return line.at >= *step.after.at; });
  if (after != log.begin()) text += readable_log_line(std::prev(after)->text) + "\n";
  if (after != log.end()) text += readable_log_line(after->text) + "\n";
  return text;
}

std::string tell_step(const std::vector<PrintedLine>& log, const DecisionStep& step) {
  const std::string from_to = fmt::format("failure rate rises from {} to {}",
                                          percent_of(step.before), percent_of(step.after));
  if (!step.before.at) {
    return fmt::format(
        "decided before the start, by what the seed chose for the world:\nparameters, links, "
        "kernels and task order; {}\n{}",
        from_to, tell_lines(lines_within(log, step)));
  }
  std::string text = fmt::format("decided between {} and {}: {}\n", moment(step.before),
                                 moment(step.after), from_to);
  const auto lines = lines_within(log, step);
  return text + (lines.empty() ? tell_neighbours(log, step) : tell_lines(lines));
}

// Explains why there is no step.
std::string tell_flat(const Decision& decision) {
  if (decision.points.size() < 2)
    return "not enough time for a result; use a longer --cpu-budget\n";
  const DecisionPoint& first = decision.points.front();
  const DecisionPoint& last = decision.points.back();
  if (!first.at && first.share_ppm() >= nearly_all_ppm) {
    return fmt::format(
        "{} seeds fail in the same way, {} of {}: the failure does not depend on the seed\n",
        first.broke == first.runs ? "all other" : "nearly all other", first.broke, first.runs);
  }
  return fmt::format(
      "not decided at a single moment: the failure rate rises from {} to {} in small steps\n",
      percent_of(first), percent_of(last));
}

std::string tell_end(CampaignEnd end) {
  if (end == CampaignEnd::time_budget) {
    return "note: stopped at the time budget; a longer --cpu-budget gives a more precise result\n";
  }
  if (end == CampaignEnd::interrupted) return "note: interrupted; the result is not complete\n";
  return {};
}

}  // namespace

std::vector<PrintedLine> lines_within(const std::vector<PrintedLine>& log,
                                      const DecisionStep& step) {
  std::vector<PrintedLine> lines;
  std::ranges::copy_if(log, std::back_inserter(lines), [&](const PrintedLine& line) {
    if (!step.before.at) return line.at == Duration(0);
    return line.at >= *step.before.at && line.at < *step.after.at;
  });
  return lines;
}

std::string text_of_when(const WhenReport& report) {
  const Decision& decision = report.decision;
  const Violation& violation = *decision.run.violation;
  const std::size_t line = violation.full_text().find('\n');
  std::string text = fmt::format("seed {} failed `{}` at {} s{}{}\n\n", decision.run.seed,
                                 violation.invariant, format_seconds(violation.at),
                                 violation.full_text().empty() || line == 0 ? "" : ": ",
                                 std::string_view(violation.full_text()).substr(0, line));
  if (!decision.points.empty()) text += tell_curve(decision) + "\n";
  for (const DecisionStep& step : decision.steps) text += tell_step(report.log, step);
  if (decision.steps.empty()) text += tell_flat(decision);
  text += tell_end(decision.end);
  text += fmt::format("  replay: {}\n", replay_command(report.head, decision.run.seed));
  return printable_lines(text);
}

}  // namespace piccolo::sim
