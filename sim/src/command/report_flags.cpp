#include "command/report_flags.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/usage.hpp"
#include "results/program_summary.hpp"
#include "results/whole_file.hpp"
#include "trace/page/campaign_page.hpp"
#include "trace/page/run_page.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {

void add_report_flag(args::Command& command, ReportFlags& flags) {
  command.add_option("--report", flags.report, "Write an HTML report of the run or the campaign")
      ->type_name("FILE")
      ->default_str("none");
}

void add_verbose_flag(args::Command& command, bool& verbose) {
  command.add_flag(
      "--verbose", verbose,
      "Also print a seed's choices, counters, fault statistics, probes and expected errors, and "
      "show faults in the exact syntax of repro files");
}

void add_junit_flag(args::Command& command, std::optional<std::string>& file) {
  command.add_option("--junit", file, "Write the result as JUnit XML")
      ->type_name("FILE")
      ->default_str("none")
      ->each([&command](const std::string& path) {  // before any other option is refused
        if (!command.is_help_requested()) invalidate_junit(path);
      });
}

void check_report(const ReportFlags& flags) {
  if (!flags.report) return;
  if (!page_lacks().empty()) throw UsageError(fmt::format("--report: {}", page_lacks()));
  check_writable("--report", *flags.report);
}

void write_run_page(const ReportFlags& flags, const CampaignHead& head, const ChosenWorld& chosen,
                    std::uint64_t seed, LogLevel level, const std::optional<ValuePath>& path) {
  if (!flags.report) return;
  const Recording recording = record_run({*chosen.world, chosen.scenario}, seed, level);
  write_whole_file("--report", *flags.report,
                   run_page(recording, replay_command(head, seed), path));
}

void FoundFailures::add(const RunResult& run) {
  const std::string name = signature(*run.violation);
  const auto known = std::ranges::find(signatures_, name);
  const auto group = static_cast<std::uint64_t>(known - signatures_.begin());
  if (known == signatures_.end()) signatures_.push_back(name);
  // The number of seeds of the shard up to this one.
  const std::uint64_t position = shard_.size({seeds_.first, run.seed});
  found_.push_back({.position = position, .seed = run.seed, .signature = group});
}

void FoundFailures::write_page(const ReportFlags& flags, const Report& report) const {
  if (!flags.report) return;
  const RunTotals& totals = report.result.totals;
  CampaignHead in_full = report.head;
  in_full.verbose = true;
  const SuiteTexts texts{report.head.faults.empty() ? "" : tell_coverage(report.head, totals),
                         tell_excused(in_full, totals)};
  write_whole_file("--report", *flags.report,
                   campaign_page(json_report(report), found_, signatures_, texts));
}

}  // namespace piccolo::sim
