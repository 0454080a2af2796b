#include "workers/checked_run.hpp"

#include <fmt/format.h>

#include "piccolo/core/random.hpp"
#include "piccolo/sim/detail/recording.hpp"
#include "results/simulator_limits.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "trace/trace_difference.hpp"
#include "workers/control_runs.hpp"
#include "workers/printed_lines.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint64_t million = 1'000'000;
// The first seeds are always checked, so that small campaigns are checked as well.
constexpr std::uint64_t checked_at_first = 10;
// Starting a process takes longer than most runs, so fewer seeds are run in a new process.
constexpr std::uint64_t checked_elsewhere_at_first = 2;
constexpr std::uint64_t checked_per_elsewhere = 64;

std::string tell(const std::optional<Violation>& violation) {
  if (!violation) return "no violation";
  // The message of an assertion can contain addresses.
  return fmt::format("a violation of {} at {}: {}", violation->invariant,
                     format_duration(violation->at),
                     is_assertion(*violation) ? violation->cause : violation->detail);
}

std::string differ(std::string_view in_what, const auto& one, const auto& other) {
  return fmt::format("{}: {} in one, {} in the other", in_what, one, other);
}

std::optional<std::string> faults_differ(const FaultCounts& one, const FaultCounts& other) {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const std::string name = fmt::format("faults of kind {}", fault_kind_name(kind));
    if (one[kind].injected != other[kind].injected) {
      return differ(name + " injected", one[kind].injected, other[kind].injected);
    }
    if (one[kind].observed != other[kind].observed) {
      return differ(name + " observed", one[kind].observed, other[kind].observed);
    }
  }
  return std::nullopt;
}

// A missing entry at the end of a list is shown as "none".
template <class Count>
std::optional<std::string> lists_differ(std::string_view what, const std::vector<Count>& one,
                                        const std::vector<Count>& other,
                                        std::string (*text)(const Count&)) {
  const auto at = [text](const std::vector<Count>& list, std::size_t index) {
    return index < list.size() ? text(list[index]) : std::string("none");
  };
  for (std::size_t index = 0; index < one.size() || index < other.size(); ++index) {
    std::string here = at(one, index);
    std::string there = at(other, index);
    if (here != there) return differ(what, here, there);
  }
  return std::nullopt;
}

std::string count_text(const NamedCount& count) {
  return fmt::format("`{}` = {}", count.name, count.value);
}

std::string site_text(const SiteCount& site) {
  return fmt::format("`{}` passed {} times and fired {}", site.site, site.passed, site.fired);
}

}  // namespace

bool is_checked(std::uint64_t seed, const CampaignOptions& options) noexcept {
  if (options.check_ppm == 0) return false;
  const bool is_early = seed - options.seeds.first < checked_at_first;
  return is_early || scale_to(mix(seed, site_hash("campaign.check")), million) < options.check_ppm;
}

bool is_checked_elsewhere(std::uint64_t seed, const CampaignOptions& options) noexcept {
  if (!options.record_elsewhere || !is_checked(seed, options)) return false;
  const bool is_early = seed - options.seeds.first < checked_elsewhere_at_first;
  return is_early || mix(seed, site_hash("campaign.check elsewhere")) % checked_per_elsewhere == 0;
}

std::optional<std::string> first_difference(const RunResult& one, const RunResult& other) {
  if (one.trace_hash != other.trace_hash) {
    return differ("trace hash", fmt::format("{:016x}", one.trace_hash),
                  fmt::format("{:016x}", other.trace_hash));
  }
  const RunTotals& a = one.totals;
  const RunTotals& b = other.totals;
  if (a.events != b.events) return differ("events", a.events, b.events);
  if (a.virtual_time != b.virtual_time) {
    return differ("virtual time", format_duration(a.virtual_time), format_duration(b.virtual_time));
  }
  if (tell(one.violation) != tell(other.violation)) {
    return differ("violation", tell(one.violation), tell(other.violation));
  }
  if (auto found = faults_differ(a.faults, b.faults)) return found;
  if (auto found = lists_differ("counter", a.counters, b.counters, &count_text)) return found;
  if (auto found = lists_differ("sometimes", a.sometimes, b.sometimes, &count_text)) return found;
  return lists_differ("buggify site", a.sites, b.sites, &site_text);
}

namespace {

constexpr std::string_view usual_causes =
    "common causes: a real clock, random numbers or threads from outside the environment; a static "
    "variable; the order of pointers or of an unordered container";

void add_violation(RunResult& run, std::string detail) {
  if (run.violation) detail += "\nthe first run ended with " + tell(run.violation);
  detail += fmt::format("\n{}", usual_causes);
  run.violation = Violation{"deterministic", std::move(detail), run.totals.virtual_time, false};
  run.is_precondition = false;
  run.is_wrong_setup = false;
  run.posix_only_losses.clear();
}

// `line` is from the runs that differed. The recordings are from two further runs, which are equal
// if the cause does not happen again.
std::string explain(const std::optional<std::string>& line, const Recording& one,
                    const Recording& other) {
  if (!line) return tell_difference(one, other);
  const TraceComparison found = compare_traces(one, other);
  const bool is_of_output =
      found.alike < one.events.size() && one.events[found.alike].kind == EventKind::printed;
  return found.events_differ && !is_of_output ? *line + "\n" + tell_difference(one, other) : *line;
}

RunResult compared_run(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                       const CampaignOptions& options, RunWatch& watch) {
  const auto run_once = [&](PrintedLines* output) {
    watch.begin(output);
    return with_limits_recognised(run_world(world, scenario, seed, &watch));
  };
  const auto record = [&] {
    watch.begin_unwatched();
    return record_for_comparison(world, scenario, seed);
  };
  if (!is_checked(seed, options)) return run_once(nullptr);
  PrintedLines output;
  PrintedLines second_output;
  RunResult run = run_once(&output);
  if (is_unfinished(run)) return run;
  const RunResult second = run_once(&second_output);
  if (is_unfinished(second)) {
    run.totals.warnings.push_back(
        {"the second run of the seed reached a limit of the simulator", 1});
    return run;
  }
  if (const auto difference = first_difference(run, second)) {
    const Recording one = record();
    add_violation(run, fmt::format("two runs of the seed differ in their {}\n{}", *difference,
                                   explain(output.first_difference(second_output), one, record())));
    return run;
  }
  if (!is_checked_elsewhere(seed, options)) return run;
  watch.begin_unwatched();
  if (options.hash_elsewhere && options.hash_elsewhere(seed) == run.trace_hash) return run;
  const auto elsewhere = options.record_elsewhere(seed);
  if (!elsewhere || is_unfinished(with_limits_recognised(elsewhere->result))) {
    run.totals.warnings.push_back({"the seed could not be replayed in a new process", 1, false});
  } else if (elsewhere->result.trace_hash != run.trace_hash) {
    add_violation(run, fmt::format("the seed runs differently in a newly started process\n{}",
                                   tell_difference(record(), *elsewhere)));
  }
  return run;
}

}  // namespace

RunResult checked_run(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                      const CampaignOptions& options, RunWatch& watch) {
  RunResult run = compared_run(world, scenario, seed, options, watch);
  if (!run.violation || is_unfinished(run)) return run;
  const Rerun rerun = [&](const Scenario& other) {
    watch.begin();
    return run_world(world, other, seed, &watch);
  };
  check_setup(run, world, scenario, rerun);
  note_posix_only(run, scenario, rerun);
  return run;
}

}  // namespace piccolo::sim
