#pragma once

// Judges the failed cases of a test by the `outages` that it has declared, and lists the messages
// that were excused.

#include <map>
#include <set>
#include <span>
#include <string>

#include "health_facts.hpp"
#include "known_cases.hpp"
#include "output/failed_cases.hpp"
#include "output/result_files.hpp"
#include "output/rspec_report.hpp"
#include "suite_passes.hpp"

namespace piccolo::programs {

class TestCases final : public Observer {
 public:
  // The arguments must outlive this.
  TestCases(sim::Simulation& simulation, const HealthFacts& facts);

  // See `Executable::ResultFiles::read`.
  bool take_results(ProcessId process,
                    const std::vector<posix::Executable::ResultFiles::Found>& files);
  // For a `must_succeed` client that has exited by itself. Returns whether that has failed the
  // seed, or is a known failure.
  bool judge(const RunProcesses::Client& client, int code);
  // For the summary. `reason` can be empty.
  void list(const std::string& command, const FailedCase& failed, std::string_view reason);
  SuitePasses& passes() noexcept { return passes_; }

 private:
  void program_started(ProcessId process) override;
  void program_printed(ProcessId process, std::string_view line) override;

  std::vector<FailedCase> read_cases(const RunProcesses::Client& client, const PassResults& results,
                                     int code);
  // Returns whether that has failed the seed, or is a known failure.
  bool judge_cases(const RunProcesses::Client& client, const PassResults& results,
                   const std::vector<FailedCase>& cases);
  // Returns whether that has ended the campaign.
  bool report_problem(const RunProcesses::Client& client, const PassResults::Problem& problem);
  // What excuses the failure, for the summary. It is empty if none of the patterns does.
  std::string excuse_of(const RunProcesses::Client& client, const FailedCase& failed);
  bool is_known(const RunProcesses::Client& client, const FailedCase& failed);
  // For a message that is no outage, and not certainly a failure either.
  void warn_of_doubt(const RunProcesses::Client& client, const FailedCase& failed);
  void warn_of_cut_output(const RunProcesses::Client& client);
  // The first case fails the run.
  void fail(const RunProcesses::Client& client, std::span<const FailedCase> failed);
  void explain(const RunProcesses::Client& client, std::span<const FailedCase> failed);
  void suggest_known(const FailedCase& failed);
  // The name of the case, after its class if another class has a case with the same name.
  std::string shown_name(const FailedCase& failed) const;
  void note_classes(const JunitFile& file);
  std::string invariant_of(const RunProcesses::Client& client, const FailedCase& failed) const;

  sim::Simulation& simulation_;
  const HealthFacts& facts_;
  SuitePasses passes_{simulation_, facts_};
  KnownCases known_{simulation_};
  std::map<std::string, std::set<std::string>> classes_;  // of each case name, in all suites
  std::map<ProcessId, PassResults> results_;
  std::map<ProcessId, RspecReport> rspec_reports_;  // of the current pass of each suite
  std::map<std::string, std::uint64_t> cases_;      // that have run, by section
  std::set<std::string> cut_outputs_;               // the sections that have got that warning
};

}  // namespace piccolo::programs
