#pragma once

// A run as a value, and its answer.

#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <vector>

#include "results/out/evidence.hpp"
#include "results/when_report.hpp"
#include "run/run_phases.hpp"

namespace piccolo::sim {

// What is wanted besides the result. Observing a run does not change it.
struct Observations {
  // Of a failure: what its preemptions have done, and whether it occurs on ext4 and XFS. A run that
  // crashes is repeated, for its last log lines.
  bool explanation = false;
  bool moments = false;    // `RunResult::fault_moments`; also part of the explanation
  bool choices = false;    // `RunReply::choices`; the world is only built, and does not run
  bool plan = false;       // `RunReply::plan`
  bool log = false;        // `RunReply::log`
  std::string value = {};  // `Failure::path`: the value that the failure is expected to name
  std::vector<std::string> words = {};  // without a value: `Failure::words`
  std::optional<EvidenceRequest> evidence = {};

  static Observations path_of(const Violation& violation) {
    return {.value = violation.value, .words = violation.failure.words};
  }
  bool has_path() const noexcept { return !value.empty() || !words.empty(); }
};

// A difference replaces any other violation.
struct DeterminismCheck {
  bool in_same_process = false;
  bool in_new_process = false;
  std::optional<RunResult> earlier = {};  // the run that this one repeats
};

struct RunRequest {
  std::uint64_t seed = 0;
  std::string scenario = {};  // as TOML, without programs; empty: the scenario of the runner
  std::vector<Scenario::Branch> branches = {};  // in addition to those of the scenario
  bool is_without_faults = false;               // a control run, in which all hosts recover
  std::uint64_t dropped_families = 0;           // as in `Scenario`
  RunEnd until = RunEnd::shutdown;
  Observations wants = {};
  DeterminismCheck check = {};
  // Sorted. Later requests may share its past up to these moments. This is a hint, which changes
  // no result.
  std::vector<Duration> checkpoints = {};

  // Observers and checks need the whole run.
  bool can_use_checkpoints() const noexcept {
    return !checkpoints.empty() && !wants.explanation && !wants.choices && !wants.plan &&
           !wants.log && !wants.has_path() && !wants.evidence && !check.in_same_process &&
           !check.in_new_process && !check.earlier;
  }
};

struct RunReply {
  RunResult result = {};
  std::exception_ptr error = nullptr;     // thrown by the run; then there is no result
  std::string choices = {};               // see `choice_lines`
  std::vector<std::string> plan = {};     // the lines of its faults, unless it has ended its worker
  std::vector<PrintedLine> log = {};      // also up to a crash
  std::vector<std::string> remarks = {};  // about evidence that is missing or incomplete
  std::optional<Duration> resumed_at = {};  // the checkpoint from which it has continued
};

}  // namespace piccolo::sim
