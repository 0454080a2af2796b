#pragma once

// The result of a run, a campaign or several merged shards, as text, JSON and JUnit XML.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "faults/families.hpp"
#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

// What the replay of a repro file says about its bug.
struct ReproVerdict {
  std::string result;                // "same run" and so on; empty if the file has no trace hash
  std::vector<std::string> changes;  // why the run differs: "`client.sh` has changed"
  std::uint64_t nearby_runs = 0;
  std::optional<std::uint64_t> failing_nearby = {};  // its number
  std::string text;                                  // whole lines
  int exit_code = 0;
};

// Digests by name. Two shards have tested the same system if they agree on all names that both
// have.
using InputDigests = std::map<std::string, std::string>;

// The settings of a campaign. All shards have equal settings, except `shard` and `program`.
struct CampaignHead {
  std::string program;  // path with which it was started, for replay commands
  std::string world;
  std::string flags;  // options that select the same world and scenario
  FaultSet faults;    // see `enabled_faults`
  FaultSet demanded;  // see `demanded_faults`
  SeedRange seeds;
  Shard shard;
  bool strict = false;  // the chosen faults must have an effect, all `sometimes` must be seen
  bool has_optional_faults = false;     // the kinds of `all` need not have an effect
  std::vector<std::string> known = {};  // the patterns of the scenario; not in logs
  bool stands_alone = false;            // a shard that no `merge` can follow
  std::string subject =
      {};  // its file or scenario, which tells it from other campaigns of the world
  // It is a C++ world with its default faults, so `strict` does not require an effect of each.
  // `flags` names them, but typing them would make them the user's choice.
  bool has_default_faults = false;
  std::string control_option = "--control";  // that replays a control run
  // The enabled kinds that have no target, because all nodes are `trusted`.
  FaultSet ruled_out = {};
  bool finishes_sweep = false;  // an incomplete sweep is `exit_not_tested`
  bool has_last_seed = true;    // otherwise the sweep decides where the campaign ends
  // The rest only changes the text, and is not in logs.
  bool is_in_test = false;    // each failure has its `shrink` command, and there is no next command
  bool verbose = false;       // with statistics, expected errors, and lists at full length
  std::string warnings = {};  // about the command line; whole lines
  // The `choice_lines` of a failing seed, which are shown in place of its theme. Can be null.
  std::function<std::string(std::uint64_t)> choices_of = {};
};

// A summary that is not verbose shows an example in full for at most this many failed checks.
inline constexpr std::size_t checks_in_full = 5;

// The examined failures of a group that agree in the least ordinary family that they need.
struct FailureCause {
  struct Seed {
    Families needs = 0;  // it still fails if all other faults are removed
    std::uint64_t seed = 0;
  };
  std::string group;        // its signature
  std::vector<Seed> seeds;  // the most ordinary first
  RunResult run;            // of the first
};

struct Report {
  CampaignHead head;
  CampaignResult result;
  std::vector<FailureCause> causes = {};  // the most ordinary first
};

// The report of a single run. `planned` is 0, because it is not a campaign.
Report report_of(const CampaignHead& head, const RunResult& run);

// The failures, the checks and the warnings, then the verdict and the next command.
std::string text_report(const Report& report);
// Its parts, for a campaign that prints more between them.
std::string text_of_findings(const Report& report);
std::string next_command_line(const Report& report);  // can be empty
std::string json_report(const Report& report);
// JUnit XML: the test case `campaign`, and one for each pattern of `known`, whatever the result.
std::string junit_report(const Report& report);
// If the file is an earlier JUnit report of Piccolo, replaces it by one that fails, so that a
// command without a result does not leave an old pass. Throws UsageError.
void invalidate_junit(const std::string& path);

// The result of a single run. The text is printed after the log, and ends with the trace hash.
std::string text_of_run(const CampaignHead& head, const RunResult& run);
std::string json_of_run(const CampaignHead& head, const RunResult& run,
                        const ReproVerdict* repro = nullptr);

// The result of `choice_lines` under a heading; empty without lines.
std::string choices_text(std::string_view lines, std::string_view indent = {});

std::string replay_command(const CampaignHead& head, std::uint64_t seed);
// The text of a warning about a control run, and a second line with the command that replays it.
std::string control_text(const CampaignHead& head, const RunWarning& warning);
// Two lines about a pattern that has matched in some of the `runs`.
std::string known_text(const CampaignHead& head, const KnownCount& known, std::uint64_t runs);

// The enabled kinds of faults that did not affect any node or kernel.
std::vector<FaultKind> without_effect(const CampaignHead& head, const RunTotals& totals);
// The `sometimes` conditions that were not true in any run.
std::vector<std::string> never_seen(const RunTotals& totals);

// Something that was not tested as intended, or a warning from a run.
struct Shortfall {
  std::string name;  // short, for lists
  std::string text;  // one line with the reason
  bool fails = false;
  bool is_limit = false;  // of the simulator
  bool is_minor = false;  // the summary only shows it with `--verbose`
};
// All shortfalls of a campaign or a single run. For a single run, random faults without effect do
// not count. If one `fails`, the exit code is `exit_not_tested`.
std::vector<Shortfall> shortfalls(const Report& report);

// docs/reference/verdicts.md lists the exit codes.
int exit_code_of(const Report& report);
int exit_code_of_run(const CampaignHead& head, const RunResult& run);

// 1234567 -> "1,234,567"
std::string grouped(std::uint64_t number);

}  // namespace piccolo::sim
