#pragma once

// Runs many seeds of one world in worker processes. The result does not depend on the number of
// workers, because runs are evaluated in the order of their seeds.

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

struct Recording;  // in detail/recording.hpp

// The seeds from `first` to `last`, both included.
struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  // included
  // 0 if `last` is below `first`. The range of all 2^64 seeds has size 2^64 - 1.
  std::uint64_t size() const noexcept;
  bool operator==(const SeedRange&) const = default;
};

// A part of a campaign: the seeds with `seed % count == index`.
struct Shard {
  std::uint32_t index = 0;
  std::uint32_t count = 1;
  std::uint64_t size(const SeedRange& seeds) const noexcept;
  // The seed at this position, from 0, among the seeds of the range that belong to the shard.
  std::uint64_t seed_at(const SeedRange& seeds, std::uint64_t position) const noexcept;
  bool operator==(const Shard&) const = default;
};

// Failures that probably have the same cause.
struct FailureGroup {
  std::string signature;
  std::uint64_t seeds = 0;          // number of seeds
  std::vector<RunResult> examples;  // the five lowest seeds, and up to five with other messages
  RunResult quickest;               // the run with the fewest events: look at this one first
};

enum class CampaignEnd : std::uint8_t {
  all_seeds,
  failures_max,
  time_budget,
  interrupted,
  wrong_setup,  // the last seed fails a `Simulation::precondition` even without faults
  hang [[deprecated("a run that hangs violates `hang`, and the campaign continues")]],
};

// How far a running campaign has come.
struct CampaignProgress {
  std::uint64_t done = 0;
  std::uint64_t planned = 0;
  std::uint64_t failed = 0;
  Duration elapsed{0};  // real time
  std::optional<Duration> time_budget;
};

// The failures and statistics of a campaign.
struct CampaignResult {
  // Seeds in which the simulator reached a limit of its own, such as `seed_patience` or its memory.
  // They have neither passed nor failed, and are not part of `totals`.
  struct Unfinished {
    std::uint64_t seeds = 0;
    std::uint64_t first_seed = 0;
    std::string reason = {};  // of the first seed: one line with the limit and the fix
    std::string stack = {};   // of the thread that kept that seed busy, in lines; can be empty
    void add(const Unfinished& other);
  };

  std::uint64_t planned = 0;  // seeds
  std::uint64_t failed = 0;
  std::vector<FailureGroup> groups;  // in the order of their lowest seeds; at most 64
  RunTotals totals;                  // `totals.runs` seeds were run
  CampaignEnd end = CampaignEnd::all_seeds;
  Duration wall_time{0};
  Unfinished unfinished = {};
  std::set<std::string> program_files = {};  // of all runs; see `Observer::program_loaded`

  // Adds the result of a run. Add runs in the order of their seeds.
  void add(const RunResult& run);

#if __has_include("piccolo/compat/campaign_result.inc")
#include "piccolo/compat/campaign_result.inc"
#endif
};

// The type of `CampaignOptions::isolate`. A deprecated field would cause a warning in every copy.
class DeprecatedIsolate {
 public:
  DeprecatedIsolate() noexcept = default;
  // NOLINTBEGIN(google-explicit-constructor): stands for a bool
  [[deprecated("use fork")]] DeprecatedIsolate(bool value) noexcept : value_(value) {}
  [[deprecated("use fork")]] operator bool() const noexcept { return value_; }
  // NOLINTEND(google-explicit-constructor)

 private:
  bool value_ = false;
};

// Which seeds a campaign runs, on how many workers, and when it stops.
struct CampaignOptions {
  SeedRange seeds;
  Shard shard;
  unsigned jobs = 1;  // worker processes
  // True: seeds run in worker processes, forked from this one, which should have no other threads.
  // A run that ends its process violates `crash`, a run that stands still violates `hang`, and the
  // campaign continues. Standard error of the other runs is passed on.
  // False: seeds run one by one in the calling process, for debuggers. A crash ends the process.
  bool fork = true;
  // Stops after this many failing or unfinished seeds; 0 runs all seeds. The result is exact:
  // higher seeds that ran in the meantime do not count.
  std::uint64_t failures_max = 0;
  // Real time after which no new seeds are started. Running seeds count if they end within two more
  // seconds.
  std::optional<Duration> time_budget;
  // Share of the seeds, in parts per million, that run twice to compare the two runs. A difference
  // violates `deterministic`. The seed alone decides whether it is checked. Unless this is 0, the
  // first ten seeds of the range are always checked.
  std::uint32_t check_ppm = 0;
  DeprecatedIsolate isolate = {};  // has no effect
  // Runs a seed in a new process, where memory addresses differ, and returns its recording, or
  // nothing if that process cannot run. The first two seeds, and one in 64 of the other checked
  // ones, are compared with it. Called in workers. May be empty.
  std::function<std::optional<Recording>(std::uint64_t seed)> record_elsewhere;
  // CPU time of a run; 0 for no limit. A run that still advances after it is unfinished. A run
  // violates `hang` if it loops, or blocks in a real system call, for this long without any event.
  Duration seed_patience = std::chrono::seconds(60);
  // Called on the calling thread about ten times a second, and once at the end. May be empty.
  std::function<void(const CampaignProgress&)> progress;
  // Called for each failing run, in the order of seeds. May be empty.
  std::function<void(const RunResult&)> failed;
  // Set this flag, for example in a signal handler, to end the campaign early. Running seeds get
  // two more seconds. May be null.
  const std::atomic<bool>* interrupted = nullptr;
  // Like `record_elsewhere`, but only returns the trace hash, which is far cheaper for a long run.
  // If set, a seed is only recorded if its hashes differ.
  std::function<std::optional<std::uint64_t>(std::uint64_t seed)> hash_elsewhere = nullptr;
};

// Throws the exception that `run_world` throws for one of the seeds. From a worker process it
// arrives as a `std::runtime_error` or `std::invalid_argument` with the same text. Also throws a
// `std::runtime_error`, which names the limit, if a seed is unfinished and none has failed.
CampaignResult run_campaign(const WorldDescription& world, const Scenario& scenario,
                            const CampaignOptions& options);

}  // namespace piccolo::sim
