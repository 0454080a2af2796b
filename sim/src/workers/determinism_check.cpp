#include "workers/determinism_check.hpp"

#include <fmt/format.h>

#include "piccolo/sim/detail/recording.hpp"
#include "results/failure_text.hpp"
#include "results/simulator_limits.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "trace/trace_difference.hpp"
#include "workers/perform.hpp"
#include "workers/printed_lines.hpp"

namespace piccolo::sim {
namespace {

// The first 500,000 events (about 50 MB), and no packets.
constexpr RecordLimits for_comparison{
    .events = 500'000, .packets = 0, .lines = 100'000, .payload_bytes = 0, .wakes = 500'000};

std::string tell(const std::optional<Violation>& violation) {
  if (!violation) return "no violation";
  // The message of an assertion can contain addresses.
  return fmt::format("a violation of {} at {}: {}", violation->invariant,
                     format_duration(violation->at),
                     is_assertion(*violation) ? violation->cause : violation->failure.message);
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
  // The replication world's own check names the user's function, which this one cannot.
  if (run.violation && run.violation->invariant == "apply is deterministic") return;
  if (run.violation) detail += "\nthe first run ended with " + tell(run.violation);
  detail += fmt::format("\n{}", usual_causes);
  run.violation = violation_of(Failure::Origin::determinism_check, "deterministic",
                               std::move(detail), run.totals.virtual_time);
  run.value_path.clear();
  describe_failure(run);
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

}  // namespace

void check_determinism(RunResult& run, const PrintedLines& output, const DeterminismCheck& check,
                       const RunSubject& subject, RunWatch& watch) {
  const auto record = [&] {
    watch.begin_unwatched();
    return record_run(subject, run.seed, LogLevel::debug, for_comparison);
  };
  const auto add_difference = [&](const std::string& what, const std::optional<std::string>& line) {
    const Recording one = record();
    add_violation(run, fmt::format("two runs of the seed differ in their {}\n{}", what,
                                   explain(line, one, record())));
  };
  const auto is_same_in_new_process = [&] {
    watch.begin_unwatched();
    const auto& hash_elsewhere = subject.campaign->hash_elsewhere;
    return hash_elsewhere && hash_elsewhere(run.seed) == run.trace_hash;
  };
  if (check.earlier) {
    const auto difference = first_difference(*check.earlier, run);
    if (!difference) return;
    run.violation = check.earlier->violation;
    return add_difference(*difference, std::nullopt);
  }
  // If they differ, a run in this process tells whether the new one is to blame.
  if (!check.in_same_process && is_same_in_new_process()) return;
  PrintedLines second_output;
  watch.begin(&second_output);
  const RunResult second = perform_run(subject, run.seed, {&watch});
  if (is_unfinished(second)) {
    return run.totals.warnings.push_back(
        {"the second run of the seed reached a limit of the simulator; raise --seed-timeout, or "
         "use a shorter --duration",
         1});
  }
  if (const auto difference = first_difference(run, second))
    return add_difference(*difference, output.first_difference(second_output));
  if (!check.in_new_process || (check.in_same_process && is_same_in_new_process())) return;
  watch.begin_unwatched();
  const auto elsewhere = subject.campaign->record_elsewhere(run.seed);
  if (!elsewhere || is_unfinished(with_limits_recognised(elsewhere->result))) {
    run.totals.warnings.push_back({"the seed could not be replayed in a new process", 1, false});
  } else if (elsewhere->result.trace_hash != run.trace_hash) {
    add_violation(run, fmt::format("the seed runs differently in a newly started process\n{}",
                                   tell_difference(record(), *elsewhere)));
  }
}

}  // namespace piccolo::sim
