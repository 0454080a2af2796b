#include "command/shrink_progress.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "command/progress.hpp"
#include "results/report.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/last_run.hpp"

namespace piccolo::sim {
namespace {

constexpr Duration pause_between_lines = std::chrono::seconds(5);
constexpr Duration between_redraws = std::chrono::milliseconds(100);

std::string state_of(const ShrinkProgress& progress) {
  if (progress.before == ShrinkSize()) return fmt::format("shrinking {}", progress.step);
  return fmt::format("shrinking {}: {} of {} faults, {} of {} hosts, {} of {}", progress.step,
                     progress.now.faults, progress.before.faults, progress.now.hosts,
                     progress.before.hosts, format_duration(progress.now.duration),
                     format_duration(progress.before.duration));
}

std::string_view end_text(ShrinkEnd end) {
  switch (end) {
    case ShrinkEnd::smallest:
      return "no simpler run fails";
    case ShrinkEnd::runs_max:
      return "stopped at the run limit";
    case ShrinkEnd::time_budget:
      return "stopped at the time budget";
    case ShrinkEnd::interrupted:
      return "interrupted";
  }
  return {};
}

}  // namespace

ShrinkProgressLine::ShrinkProgressLine(bool has_slow_runs)
    : redraws_(is_interactive()), has_slow_runs_(has_slow_runs) {
  if (!redraws_) next_ = pause_between_lines;
}

ShrinkProgressLine::~ShrinkProgressLine() {
  if (drawn_) static_cast<void>(std::fputs("\r\x1b[K", stderr));
}

void ShrinkProgressLine::show(const ShrinkProgress& progress) {
  const bool is_due = progress.elapsed >= next_;
  if (!is_due && !has_slow_runs_) return;
  const std::string state = state_of(progress);
  if (!is_due && state == shown_) return;
  shown_ = state;
  next_ = progress.elapsed + (redraws_ ? between_redraws : pause_between_lines);
  const std::string line = fmt::format("{}, {} runs, {}s", state, progress.runs,
                                       progress.elapsed / std::chrono::seconds(1));
  static_cast<void>(std::fputs((redraws_ ? "\r" + line + "\x1b[K" : line + "\n").c_str(), stderr));
  static_cast<void>(std::fflush(stderr));
  drawn_ = redraws_;
}

std::expected<ShrinkResult, std::string> shrink_with_progress(const WorldDescription& world,
                                                              const Scenario& scenario,
                                                              std::uint64_t seed,
                                                              ShrinkOptions options,
                                                              bool logs_steps) {
  ShrinkProgressLine line((logs_steps || is_interactive()) && policy_of(world).guesses > 0);
  options.progress = [&line](const ShrinkProgress& progress) { line.show(progress); };
  return reduce(world, scenario, seed, options);
}

std::string shrink_summary(const ShrinkResult& result) {
  const auto row = [](std::string_view what, const std::string& before, const std::string& after) {
    return fmt::format("  {:<10} {:>12} {:>12}\n", what, before, after);
  };
  const ShrinkSize& before = result.before;
  const ShrinkSize& after = result.after;
  const auto milliseconds = result.wall_time / std::chrono::milliseconds(1);
  std::string fired;
  for (const SiteCount& each : result.sites) {
    if (each.fired > 0) fired += fmt::format("`buggify` fires in it: {}\n", each.site);
  }
  if (result.scenario.lateness && result.end == ShrinkEnd::smallest)
    fired += "it needs lateness: a process runs its tasks late\n";
  return row("", "before", "after") + row("faults", grouped(before.faults), grouped(after.faults)) +
         row("hosts", grouped(before.hosts), grouped(after.hosts)) +
         row("duration", format_duration(before.duration), format_duration(after.duration)) +
         row("events", grouped(before.events), grouped(after.events)) +
         fmt::format("{} runs in {}.{} s; {}\n", grouped(result.runs), milliseconds / 1000,
                     milliseconds % 1000 / 100,
                     result.has_skipped_polishing ? "further polishing would not pay"
                                                  : end_text(result.end)) +
         (result.others == 0 ? ""
                             : fmt::format("the result fails with {} of {} other seeds\n",
                                           result.others_broken, result.others)) +
         fired;
}

}  // namespace piccolo::sim
