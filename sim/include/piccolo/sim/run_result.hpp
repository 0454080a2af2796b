#pragma once

// The result of one run, and the totals of several runs. The result only depends on the world, the
// scenario and the seed.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "piccolo/sim/detail/failure.hpp"
#include "piccolo/sim/detail/run_marks.hpp"

namespace piccolo::sim {

// The failure of a run: the check that failed, when, and why.
struct Violation {
  std::string invariant;
  // The message, in one or more lines: the state when it failed. With `piccolo run`, it is the same
  // as `explanation`.
  std::string detail;
  Duration at{0};         // virtual time since the start
  bool liveness = false;  // true: something did not happen in time
  // Tells bugs with the same invariant apart. For the crash of an executable: program, signal and
  // place. Mostly empty. Equal to `invariant` after `Simulation::group_by_name`.
  std::string cause = {};
  std::optional<std::uint64_t> event = {};  // number of the last event before the failure
  std::string value = {};                   // see `Simulation::name_value`; mostly empty
  piccolo::detail::Failure failure = {};    // for Piccolo's own components
  // The message together with the faults, the published state and the output of the programs.
  std::string explanation = {};

  // What reports show: the explanation, or the detail of a violation that has none.
  const std::string& full_text() const noexcept {
    return explanation.empty() ? detail : explanation;
  }
  std::string headline() const { return piccolo::detail::headline_of(detail); }  // its first line
};

// The text by which failures are grouped: the invariant and the cause. Without a cause, it has the
// first line of the detail with `#` instead of numbers and times. All replicas have one name in it.
// So a bug has one signature on all hosts and ports, and at any time.
std::string signature(const Violation& violation);

// Whether two variants of a run fail because of the same bug. Their details may differ.
bool is_same_failure(const Violation& one, const Violation& other) noexcept;

// A counter with its name.
struct NamedCount {
  std::string name;
  std::uint64_t value = 0;
  bool operator==(const NamedCount&) const = default;
};

// Something that at least one run of a campaign must have tested.
// See `Simulation::require_in_some_run`.
struct Requirement {
  enum class Kind : std::uint8_t {
    other,
    // Faults can keep these two from being met, so a run without faults has the last word.
    client_succeeds,
    request_succeeds,
    check_is_printed,  // a client that only prints `@fail` meets it in a control run
  };

  std::string complaint;
  std::uint64_t runs = 0;    // that had it
  std::uint64_t met = 0;     // of these
  std::uint64_t seed = 0;    // the lowest of these
  bool is_advisory = false;  // see `Simulation::expect_in_some_run`
  Kind kind = Kind::other;
  bool operator==(const Requirement&) const = default;
};

// How often programs reached a `buggify` probe.
struct SiteCount {
  std::string site;
  std::uint64_t passed = 0;  // including those that fired
  std::uint64_t fired = 0;
  bool operator==(const SiteCount&) const = default;
};

// The last line that a program printed before it exited with an error.
struct LastLine {
  std::uint64_t seed = 0;
  std::string text;
  auto operator<=>(const LastLine&) const = default;
};

// A reason why a run tested less than it should.
struct RunWarning {
  enum class Kind : std::uint8_t {
    other,
    guard_off,      // real system calls of nodes cannot be noticed; shown with `--strict`
    refuted_known,  // a failure matches `pattern`, but does not need its faults
    control,        // a control run has passed; `seed` and `pattern`, its kind, replay it
  };

  std::string text;        // one line; that of a real system call has more, with its stack
  std::uint64_t runs = 0;  // number of runs with this warning
  // Only relevant if all runs have it. For example, a program may end early in some runs.
  bool only_if_always = false;
  // Only for a program that exited with an error: how often, and up to four last lines that differ
  // in more than their numbers, from the lowest seeds.
  std::uint64_t exits = 0;
  std::vector<LastLine> last_lines = {};
  // A call that is not simulated: see `Observer::program_refused` and
  // `Simulation::allow_real_files`. It fails a campaign with `--strict`.
  bool is_refusal = false;
  bool is_expected = false;  // such as a client's error during faults; only shown with `--verbose`
  std::optional<std::uint64_t> seed = {};  // the lowest that has it, if reports should name one
  bool is_remark = false;                  // see `Simulation::remark`
  Kind kind = Kind::other;
  // For `refuted_known`, the entry of `Scenario::known`. Otherwise, warnings with a seed count as
  // one if they have the same pattern.
  std::string pattern = {};

  // Adds a warning with the same text. The result does not depend on the order of seeds.
  void add(const RunWarning& other);
  bool operator==(const RunWarning&) const = default;
};

// The failures that match one pattern of `Scenario::known`.
struct KnownCount {
  std::string pattern;
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;    // the lowest of these runs
  std::string example = {};  // its first such failure, in one line
  bool operator==(const KnownCount&) const = default;
};

// The number of runs that reached a probe before their first fault, from then until the end of the
// fault phase, and after that. A `sometimes` condition only counts when it is first true.
struct ProbeDepth {
  std::string name;
  std::uint64_t before = 0;
  std::uint64_t during = 0;
  std::uint64_t after = 0;
  bool operator==(const ProbeDepth&) const = default;
};

// What runs did during their faults. See `Simulation::progress`.
struct Depth {
  std::uint64_t runs_with_faults = 0;    // in which a fault began
  std::uint64_t runs_with_progress = 0;  // during the faults
  std::uint64_t progress = 0;            // in all phases
  std::uint64_t progress_during = 0;
  std::vector<ProbeDepth> probes = {};  // only those that were reached
  bool operator==(const Depth&) const = default;
};

// Statistics of one or more runs. Names are in the order in which they first appeared.
struct RunTotals {
  // How often one check was evaluated.
  // See `Simulation::evaluated`.
  struct Check {
    std::string name;
    std::uint64_t evaluations = 0;
    std::uint64_t during_faults = 0;  // of these
    bool detects_loss = false;        // it failed in a control run that destroyed the data
    bool is_eventually = false;       // the world has declared it with `eventually`; not in logs
    bool operator==(const Check&) const = default;
  };
  // The lines of existing nodes that mention an error, and only differ in numbers and punctuation.
  struct ErrorLine {
    std::string words;  // what they have in common
    std::uint64_t runs = 0;
    std::uint64_t seed = 0;  // the lowest of these
    std::string example;     // from that seed, after the name of the node
    bool operator==(const ErrorLine&) const = default;
  };
  // A fact by which runs can be compared.
  // See `Simulation::observe`.
  struct Observation {
    std::string name;
    std::string value;    // in the first run that had one
    bool varies = false;  // another run had another
    bool operator==(const Observation&) const = default;
  };

  // How the runs of one command of `piccolo run` have ended.
  struct Attempts {
    std::string command;
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;     // with an error that no fault explains
    std::uint64_t disturbed = 0;  // with any other error
    std::uint64_t cut_off = 0;    // stopped, killed, or still running at the end
    Duration longest{0};          // of those that have ended by themselves
    // Disturbed attempts whose requests all got regular replies, and the first of the lowest seed.
    std::uint64_t wrong_answers = 0;
    LastLine wrong_answer = {};
    bool operator==(const Attempts&) const = default;
  };

  // A test case from the `results` of a client.
  struct Case {
    std::string client;  // the name of its section
    std::string class_name;
    std::string name;
    std::uint64_t passes = 0;      // of its suite in which it ran
    std::uint64_t met_faults = 0;  // the number of these passes in which it met a fault
    // The runs that it has failed, or would have failed if another case had not come first.
    std::uint64_t failed_runs = 0;
    LastLine failure = {};  // its message in the lowest of these seeds
    bool operator==(const Case&) const = default;
  };

  // What the sweep of a test suite has hit (docs/guide/sweep.md).
  struct Sweep {
    // The requests of one test case.
    struct Part {
      std::string class_name;
      std::string name;
      // A digit for each request: 1 if its reply was lost, 2 if it was lost itself, 3 for both, and
      // 0 for neither.
      std::string hits;
      bool is_case = true;  // false for requests that belong to no known case
      bool operator==(const Part&) const = default;
    };

    std::string client;  // the name of its process
    std::vector<Part> parts = {};
    std::vector<std::string> remarks = {};  // how it differs from a full sweep
    bool is_by_kind = false;                // it hits one request of each kind, and no others
    std::uint64_t seeds = 0;                // that have run, without those with extra faults
    std::uint64_t seeds_per_round = 0;      // so many of them aim at each request once
    std::uint64_t aimed = 0;                // the losses that those seeds had to cause
    std::uint64_t achieved = 0;             // of these
    bool operator==(const Sweep&) const = default;
  };

  std::uint64_t runs = 0;
  std::uint64_t events = 0;  // of the trace
  Duration virtual_time{0};  // until the failure, or until the last program has ended
  FaultCounts faults;
  std::vector<NamedCount> counters;   // from `Simulation::counter`
  std::vector<NamedCount> sometimes;  // number of runs in which each condition was seen
  std::vector<SiteCount> sites;
  std::vector<RunWarning> warnings;
  // A hash of all seeds and their trace hashes, in any order. Equal for campaigns with equal runs.
  std::uint64_t fingerprint = 0;
  std::vector<KnownCount> known = {};  // for each pattern
  std::uint64_t runs_with_known = 0;
  std::uint64_t runs_ended_by_known = 0;  // the others continued after their known failures
  std::vector<Requirement> requirements = {};
  Depth depth = {};
  std::vector<Check> checks = {};
  std::vector<ErrorLine> error_lines = {};  // sorted by their words; at most the first 1000
  std::vector<Attempts> attempts = {};
  std::vector<Observation> observations = {};  // sorted by name; not in logs
  std::vector<ErrorLine> excused = {};         // the messages of failed tests, like `error_lines`
  std::uint64_t families = 0;  // a bit for each `FaultSet::Family` of which a fault has begun
  // The errors with which nodes and clients have exited by themselves, like `error_lines`.
  std::vector<ErrorLine> exits = {};
  std::vector<Case> cases = {};  // sorted by client, class and name; at most the first 20,000
  // The runs of a C++ world in which a client has connected, and those in which the clients have
  // tried in vain although no fault prevented it. Both stay 0 if that is a `Requirement`.
  std::uint64_t runs_with_connection = 0;
  std::uint64_t runs_without_connection = 0;
  std::vector<Sweep> sweeps = {};

  void add(const RunTotals& other);
  // Without warnings that are only relevant if all runs have them, but some do not.
  std::vector<RunWarning> relevant_warnings() const;
};

// The result of one run: its failure, if it has one, and its statistics.
struct RunResult {
  std::uint64_t seed = 0;
  std::uint64_t trace_hash = 0;
  std::optional<Violation> violation;
  RunTotals totals;                             // of this run
  std::vector<std::string> program_files = {};  // see `Observer::program_loaded`
  // The rest is only set for a violation.
  std::vector<std::string> posix_only_losses = {};  // see `World::posix_only_losses`
  bool is_precondition = false;                     // see `Simulation::precondition`
  // After `Simulation::reject`. Campaigns also set it if a precondition fails without faults, too.
  bool is_wrong_setup = false;
  // Its random preemptions, as lines of a fault list, if `RunObserver::wants_explanation` and there
  // were at most some thousands.
  std::vector<std::string> preemptions = {};
  std::string theme = {};  // of its random faults, such as "failovers"; empty if it has none
  std::vector<std::string> fault_probes = {};  // that began the faults at a `rare probe`
  std::vector<std::string> lost_files = {};  // patterns of those that lost changes in a power loss
  // If `RunObserver::wants_explanation`: for the listed faults that begin at a time, that time as
  // a moment after each of the latest steps. "1.5s=20us after the 3rd acknowledgement of db".
  std::vector<std::string> fault_moments = {};
  // The lines that tell the path of `Violation::value`. Only commands set it, by another run.
  std::string value_path = {};
  piccolo::detail::RunMarks marks = {};  // for Piccolo's own components; only in a logged run
};

}  // namespace piccolo::sim
