#pragma once

// Reduces a failing seed to a simple run that still fails the same invariant: few faults, few
// hosts, a short run, simple links. The result is a scenario that contains all of these, so it
// stays the same run if the world's code later makes other random choices.
//
// The search uses delta debugging on the list of faults (Zeller and Hildebrandt, "Simplifying and
// Isolating Failure-Inducing Input", 2002). Then it tries smaller parameters, a shorter run, a
// simpler world and simpler faults, and repeats all this while that pays. It continues with
// the first candidate that fails, also with enough other seeds. So the result does not depend on
// the number of workers, and not on the speed of the machine either, unless the time runs out.

#include <atomic>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// The same run as a scenario that contains everything the seed chooses: faults, recovering hosts,
// links and task order. Throws the exceptions of `build`.
Scenario spelled_out(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed);

// The size of a failing run.
struct ShrinkSize {
  std::size_t faults = 0;
  std::size_t hosts = 0;  // of nodes
  Duration duration{0};
  std::uint64_t events = 0;

  bool operator==(const ShrinkSize&) const = default;
};

enum class ShrinkEnd : std::uint8_t {
  smallest,  // no simpler candidate fails
  runs_max,  // this and the following: stopped early
  time_budget,
  interrupted,
};

struct ShrinkProgress {
  std::string_view step;   // the part that is being reduced
  std::uint64_t runs = 0;  // so far
  ShrinkSize before;
  ShrinkSize now;
  Duration elapsed{0};  // real time
  Duration time_budget{0};
};

struct ShrinkOptions {
  unsigned jobs = 1;                                // worker processes
  bool fork = true;                                 // as in `CampaignOptions`
  Duration time_budget = std::chrono::seconds(60);  // CPU time per job; zero for no limit
  std::uint64_t runs_max = 50'000;
  // Called on the calling thread, between runs. May be empty.
  std::function<void(const ShrinkProgress&)> progress;
  // Set this flag, for example in a signal handler, to end early. May be null.
  const std::atomic<bool>* interrupted = nullptr;
};

struct ShrinkResult {
  Scenario scenario;    // with its `repro`
  Violation violation;  // of the reduced run
  ShrinkSize before;
  ShrinkSize after;
  std::uint64_t runs = 0;  // including runs with other seeds
  ShrinkEnd end = ShrinkEnd::smallest;
  Duration wall_time{0};
  // The number of other seeds that were tried with the scenario, and how many of them fail.
  unsigned others = 0;
  unsigned others_broken = 0;
  std::vector<std::string> program_files = {};  // of the reduced run, as in `RunResult`
  // With `smallest`: no fault can be dropped, but the rest was only simplified for some runs.
  bool has_skipped_polishing = false;
  std::vector<SiteCount> sites = {};  // of `buggify`, in the reduced run
};

// A candidate counts as failing if it has the same failure (`is_same_failure`). Candidates that the
// world rejects count as passing. The error is one line: the seed passes, or fails another
// invariant than the scenario's `repro`. Throws the exceptions of `run_world`.
std::expected<ShrinkResult, std::string> shrink(const WorldDescription& world,
                                                const Scenario& scenario, std::uint64_t seed,
                                                const ShrinkOptions& options = ShrinkOptions());

// The text of a scenario file, with a comment about the failure and its origin. `program` and
// `file` are used in the comment for the command that replays it.
std::string repro_toml(const ShrinkResult& result, std::string_view world, std::string_view program,
                       std::string_view file);

// The same as a Catch2 TEST_CASE, which fails as long as the invariant fails. Insert it after
// Catch2's header and after a function `worlds()` that returns the program's worlds.
std::string repro_test_case(const ShrinkResult& result, std::string_view world,
                            std::string_view program);

}  // namespace piccolo::sim
