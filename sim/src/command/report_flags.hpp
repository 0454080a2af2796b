#pragma once

// The options for reports: --report, --verbose and --junit.

#include <optional>
#include <string>
#include <vector>

#include "command/world_flags.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/detail/report_page.hpp"
#include "results/report.hpp"
#include "trace/follow/value_path.hpp"

namespace piccolo::sim {

struct ReportFlags {
  std::optional<std::string> report;  // a file
};

void add_report_flag(args::Command& command, ReportFlags& flags);
void add_verbose_flag(args::Command& command, bool& verbose);
void add_junit_flag(args::Command& command, std::optional<std::string>& file);

// Checks before the run whether the page can be written. Throws UsageError.
void check_report(const ReportFlags& flags);

// Runs the seed again and writes its page, if --report is used.
void write_run_page(const ReportFlags& flags, const CampaignHead& head, const ChosenWorld& chosen,
                    std::uint64_t seed, LogLevel level, const std::optional<ValuePath>& path);

// Collects the failing seeds for the page of a campaign.
class FoundFailures {
 public:
  explicit FoundFailures(const CampaignHead& head) : seeds_(head.seeds), shard_(head.shard) {}
  void add(const RunResult& run);
  // Does nothing without --report.
  void write_page(const ReportFlags& flags, const Report& report) const;

 private:
  SeedRange seeds_;
  Shard shard_;
  std::vector<FoundFailure> found_;
  std::vector<std::string> signatures_;
};

}  // namespace piccolo::sim
