#pragma once

// Judges the failed cases of a test by the `outages` that it has declared, and lists the messages
// that were excused.

#include <map>
#include <span>
#include <string>

#include "health_facts.hpp"
#include "output/failed_cases.hpp"
#include "suite_passes.hpp"

namespace piccolo::programs {

class TestCases {
 public:
  // The arguments must outlive this.
  TestCases(sim::Simulation& simulation, const HealthFacts& facts);

  // See `Executable::ResultFile::read`.
  bool take_results(ProcessId process, const std::string& content, int error);
  // For a `must_succeed` client that has exited by itself. Returns whether that has failed the
  // seed, or is a known failure.
  bool judge(const RunProcesses::Client& client, int code);
  // For the summary. `reason` can be empty.
  void list(const std::string& command, const FailedCase& failed, std::string_view reason);
  const SuitePasses& passes() const noexcept { return passes_; }

 private:
  struct File {
    bool is_absent = true;
    std::expected<JunitFile, std::string> parsed = {};
  };

  std::expected<std::vector<FailedCase>, std::string> read_cases(const RunProcesses::Client& client,
                                                                 const File& file, int code);
  bool is_known(const RunProcesses::Client& client, const FailedCase& failed);
  // The first case fails the run.
  void fail(const RunProcesses::Client& client, std::span<const FailedCase> failed);
  void explain(const RunProcesses::Client& client, std::span<const FailedCase> failed);
  std::string invariant_of(const RunProcesses::Client& client, const FailedCase& failed) const;

  sim::Simulation& simulation_;
  const HealthFacts& facts_;
  SuitePasses passes_{simulation_, facts_};
  std::map<ProcessId, File> files_;
  std::map<std::string, std::uint64_t> cases_;  // that have run, by section
};

}  // namespace piccolo::programs
