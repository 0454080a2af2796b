#pragma once

// Executes a request in this process.

#include <functional>
#include <optional>
#include <string>

#include "piccolo/sim/campaign.hpp"
#include "trace/follow/value_path.hpp"
#include "trace/recorder.hpp"
#include "workers/run_request.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// What all requests of a runner have in common.
struct RunSubject {
  const WorldDescription& world;
  const Scenario& scenario;
  const CampaignOptions* campaign = nullptr;  // it knows how to run a seed in a new process
};

struct RunHooks {
  RunWatch& watch;
  std::function<void(PrintedLine)> log = nullptr;      // in place of `RunReply::log`
  std::function<bool(PausedRun&)> on_pause = nullptr;  // at `RunRequest::checkpoints`
};

// Nothing if it is that of the subject. Throws `std::invalid_argument`.
std::optional<Scenario> scenario_of(const RunRequest& request, const RunSubject& subject);

// Throws if the run has not passed and a copy of an input file is missing, which may be the cause.
void check_inputs_of(const RunResult& run);

// Throws the exceptions of `run_world`. A run that reaches a limit of the machine is unfinished.
RunReply perform(const RunRequest& request, const RunSubject& subject, const RunHooks& hooks);

// One run, as all commands and requests make it. Unlike the public `run_world`, it takes a run that
// reaches a limit of the simulator as unfinished.
RunResult perform_run(const RunSubject& subject, std::uint64_t seed,
                      const RunControl& control = {});
// The same with a recording.
Recording record_run(const RunSubject& subject, std::uint64_t seed, LogLevel level,
                     const RecordLimits& limits = {});

// The control run of a failure after a power loss that only POSIX allows. `watch` may be null.
void try_real_file_systems(RunResult& run, const RunSubject& subject, RunWatch* watch);

struct FollowedRun {
  RunResult result;
  ValuePath path;
};

// As `perform_run`, with the path of any text that is not empty.
FollowedRun follow_text(const RunSubject& subject, std::uint64_t seed, const std::string& text);

}  // namespace piccolo::sim
