// The result of a run that has ended.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "run/check_names.hpp"
#include "run/control_run.hpp"
#include "run/failure_words.hpp"
#include "run/printed_checks.hpp"
#include "run/replica_groups.hpp"
#include "run/repro_invariant.hpp"
#include "run/run_phases.hpp"
#include "run/run_preemptions.hpp"
#include "run/simulation_impl.hpp"
#include "run/task_report.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

Failure::Section published_states(const World& world) {
  constexpr std::size_t lines_max = 10;
  constexpr std::size_t characters_max = 200;
  Failure::Section section{"published state", {}};
  for (ProcessId each = 0; each < world.process_count(); ++each) {
    const std::string state = world.state_of(each).to_string();
    if (state.empty()) continue;
    if (section.lines.size() == lines_max) {
      section.lines.push_back({{}, "and more, which `replay` shows"});
      break;
    }
    section.lines.push_back(
        {{}, cut_line(world.process_name(each) + ": " + state, characters_max)});
  }
  return section;
}

FileEvidence evidence_of(const Failure& failure, const ProgramOutput& output, const World& world) {
  FileEvidence evidence{failure.message};
  if (!output.has_programs()) return evidence;
  std::vector<Failure::Section> shown = output.last_lines(world, output.subject_of(failure));
  if (failure.cause_at) shown.push_back({{}, output.lines_around(*failure.cause_at, world)});
  for (const Failure::Section& section : shown) {
    for (const Failure::Line& line : section.lines) evidence.output.append(line.text) += '\n';
  }
  return evidence;
}

}  // namespace

RunTotals Simulation::Impl::measure() {
  RunTotals totals;
  count_connection(totals);
  evidence.add_to(totals, seed, [this](std::string_view source, std::string_view name) {
    fail_or_rethrow(source, name);
  });
  totals.depth = depth.totals();
  if (facts.attempts) totals.attempts = facts.attempts();
  return totals;
}

RunResult Simulation::Impl::result(RunTotals measured) const {
  RunResult result;
  result.totals = std::move(measured);
  result.seed = seed;
  result.trace_hash = the_world->trace().hash();
  RunTotals& totals = result.totals;
  totals.runs = 1;
  totals.events = the_world->trace().count();
  const TimePoint now = the_world->now();
  totals.virtual_time = (the_world->failure() ? now : stopped_at.value_or(now)).time_since_epoch();
  totals.faults = the_world->fault_counts();
  totals.fingerprint = mix(seed, result.trace_hash);
  count_invariants(totals);
  totals.error_lines = error_lines_.totals(seed);
  totals.families = families;
  if (!the_world->failure()) totals.excused = facts.excused;
  totals.exits = facts.exits;
  totals.cases = facts.cases;
  if (facts.sweeps) totals.sweeps = facts.sweeps();
  for (const Sometimes& each : possibilities) {
    totals.sometimes.push_back({each.name, each.seen ? 1U : 0U});
    if (each.seen) totals.depth.probes.push_back(RunDepth::count(each.name, each.phases));
  }
  for (const auto& [site, count] : the_world->probe_counts()) {
    totals.sites.push_back({site, count.passed, count.fired});
  }
  std::ranges::move(output.warnings(*the_world, seed, facts.judged_exits),
                    std::back_inserter(totals.warnings));
  for (RunWarning& each : totals.warnings)
    each.is_expected |= each.exits > 0 && policy.runs_programs();
  guard.add_warnings(*the_world, seed, totals.warnings);
  if (used_storage_ && !scenario.storage) {
    totals.warnings.push_back(
        {"programs used files, but the world does not set `storage`, so disks "
         "had no faults",
         1, false});
  }
  const auto& preemptions = piccolo::detail::Preemptions::of(*the_world);
  if (!used_network_ && !used_storage_ && policy.kind != WorldKind::stress_test)
    totals.warnings.push_back(
        {"no program sent a packet; add a client that uses the nodes", 1, true});
  result.program_files = output.files();
  verdict.add_to(result, *the_world);
  publish_check_names(scenario, result);
  if (!result.violation && !preemptions.listed.empty()) {
    for (const std::string& line : missed_preemptions(*the_world, scene()))
      totals.warnings.push_back(
          {fmt::format(
               "`{}` did not happen: the thread did not get there, or the program has changed",
               line),
           1});
  }
  result.marks = facts.marks;
  if (facts.destroyed_messages && (result.violation || is_logging()))
    result.marks.losses = facts.destroyed_messages();
  if (!result.violation) return result;
  if (scenario.control == Scenario::Control::data_loss) mark_check_that_noticed_loss(result);
  add_evidence(result);
  return result;
}

// A failure before the loss, a crash or a check of Piccolo says nothing about the checks of the
// world.
void Simulation::Impl::mark_check_that_noticed_loss(RunResult& result) const {
  const std::string& failed = result.violation->invariant;
  const auto is_built_in = [&failed](const Eventually& each) {
    return each.name == failed && !each.is_declared;
  };
  const NamedCount lost{std::string(effective_control_counter), 1};
  if (std::ranges::count(result.totals.counters, lost) == 0 ||
      !is_from(*result.violation, Failure::Origin::check) ||
      std::ranges::any_of(eventuals, is_built_in))
    return;
  for (RunTotals::Check& each : result.totals.checks)
    each.detects_loss = each.name == failed || printed_checks().has_name(each.name, failed);
}

// For a run that has failed.
void Simulation::Impl::add_evidence(RunResult& result) const {
  const auto& preemptions = piccolo::detail::Preemptions::of(*the_world);
  std::vector<Failure::Section>& sections = result.violation->failure.sections;
  if (result.violation->liveness) sections.push_back(addresses_.hints(*the_world));
  // The message of a node that does not stop has all its tasks.
  if (result.violation->liveness && phase < RunPhase::shutdown && policy.has_user_code()) {
    std::vector<ProcessId> own = processes;
    std::erase_if(own, [this](ProcessId each) { return output.is_existing_program(each); });
    std::ranges::move(task_sections(*the_world, own), std::back_inserter(sections));
  }
  const std::size_t first_of_evidence = sections.size();
  explain(*result.violation, result.marks.losses);
  // The tests of a C++ world compare `detail` with the message that the world has given.
  for (Failure::Section& each : std::span(sections).subspan(first_of_evidence))
    each.is_in_detail &= policy.runs_programs();
  if (!is_logging()) result.marks = {};
  if (result.violation->liveness && facts.explain_timeout)
    explain_timeout(result.violation->failure);
  if (facts.requests_of_failure) result.violation->failure.requests = facts.requests_of_failure();
  result.violation->failure.suite = facts.suite;
  result.violation->failure.lost_hosts = still_faulty;
  for (const State& hint : hints) {
    if (std::string line = hint(); !line.empty()) sections.push_back({{}, {{{}, std::move(line)}}});
  }
  if (result.is_wrong_setup) result.violation->failure.words.clear();
  result.theme = theme_name(scenario, seed);
  if (schedule) {
    result.fault_probes.assign(schedule->rare_probes().begin(), schedule->rare_probes().end());
    result.fault_moments = schedule->moments();
  }
  result.lost_files = begun_faults_.lost_files();
  if (preemptions.explains && !preemptions.made.empty())
    result.preemptions = random_preemptions(*the_world, scene());
}

// A precondition is about the setup, and every world with programs has several.
void Simulation::Impl::count_invariants(RunTotals& totals) const {
  for (const Invariant& each : invariants)
    totals.checks.push_back({each.name, evaluations_, evaluations_during_faults_});
  for (const Eventually& each : eventuals) {
    if (verdict.is_precondition(each.name) || uncounted.contains(each.name)) continue;
    totals.checks.push_back({.name = each.name,
                             .evaluations = phase >= RunPhase::recovery ? 1U : 0U,
                             .is_eventually = each.is_declared});
  }
}

void Simulation::Impl::explain_timeout(Failure& failure) const {
  const piccolo::detail::RunFacts::Timeout timeout = facts.explain_timeout();
  failure.sections.insert(failure.sections.begin(), timeout.sections.begin(),
                          timeout.sections.end());
  if (!failure.cause_at) failure.cause_at = timeout.cause_at;
  failure.blamed = timeout.blamed;
}

// Adds the faults and the output around its cause.
void Simulation::Impl::explain(Violation& violation,
                               std::span<const piccolo::detail::RunMarks::Loss> destroyed) const {
  const World& ended = *the_world;
  if (is_assertion(violation) && *trap.first) violation.cause = (*trap.first)->cause();
  if (scenario.repro) violation.invariant = invariant_in(*scenario.repro, violation);
  violation.failure.group = group_of_replicas(violation, ended, scenario.programs);
  const bool has_own_words =
      is_from(violation, Failure::Origin::check) || is_from(violation, Failure::Origin::exception);
  if (violation.value.empty() && has_own_words && used_network_)
    violation.failure.words =
        failure_words(violation.failure.message, ended, output.has_programs());
  std::vector<Failure::Section>& sections = violation.failure.sections;
  sections.push_back(published_states(ended));
  FaultHistory::Focus focus{.cause = ended.now(),
                            .is_shrunk = is_shrunk_failure(scenario, seed, violation),
                            .destroyed = destroyed,
                            .evidence = evidence_of(violation.failure, output, ended)};
  if (!output.has_programs()) {
    if (violation.failure.cause_at) return explain_cause(violation.failure, focus);
    if (violation.failure.process) focus.host = ended.process_host(*violation.failure.process);
    return add_faults(violation.failure, focus, "last faults");
  }
  const ProcessId subject = output.subject_of(violation.failure);
  if (auto found = output.sanitizer_summaries(ended, subject); !found.lines.empty())
    sections.push_back(std::move(found));
  sections.push_back(output.refusals(ended, subject));
  sections.push_back(timeline("preemptions", explain_preemptions(ended, scene())));
  if (violation.failure.process == subject) focus.host = ended.process_host(subject);
  if (const auto second = facts.second_values.find(violation.invariant);
      second != facts.second_values.end() && violation.failure.cause_at && !facts.failed_case)
    return explain_conflict(violation.failure, focus, second->second);
  if (facts.failed_case) return explain_case(violation.failure, focus, subject);
  if (violation.failure.cause_at) return explain_cause(violation.failure, focus);
  auto since = violation.liveness && subject < nodes ? output.failing_since(subject) : std::nullopt;
  // An earlier exit with another error can have been harmless.
  if (const auto same = facts.same_error_since.find(subject);
      since && same != facts.same_error_since.end())
    since = std::max(*since, same->second);
  focus.cause = since.value_or(focus.cause);
  add_faults(
      violation.failure, focus,
      since ? fmt::format("faults before {} began to fail, at {} s", ended.process_name(subject),
                          format_seconds(since->time_since_epoch()))
            : "last faults");
  std::ranges::move(output.last_lines(ended, subject), std::back_inserter(sections));
}

// The faults of the failing host come first. Only a node has faults of its own.
void Simulation::Impl::add_faults(Failure& failure, const FaultHistory::Focus& focus,
                                  std::string heading) const {
  auto [of_host, others, suspects] = begun_faults_.around(focus, scene());
  failure.suspects = std::move(suspects);
  if (of_host.empty() || std::ranges::count(hosts, focus.host) == 0)
    std::ranges::move(std::exchange(others, {}), std::back_inserter(of_host));
  failure.sections.push_back(timeline(std::move(heading), std::move(of_host)));
  failure.sections.push_back(timeline("faults of other hosts", std::move(others)));
}

void Simulation::Impl::explain_cause(Failure& failure, FaultHistory::Focus focus) const {
  focus.cause = failure.cause_at.value_or(focus.cause);
  focus.looks_ahead = true;
  auto [of_host, others, suspects] = begun_faults_.around(focus, scene());
  failure.suspects = std::move(suspects);
  std::vector<TimedLine> lines = output.lines_around(focus.cause, *the_world);
  for (auto* const faults : {&of_host, &others})
    std::ranges::move(*faults, std::back_inserter(lines));
  failure.sections.push_back(
      timeline(fmt::format("around {} s", format_seconds(focus.cause.time_since_epoch())),
               std::move(lines)));
}

// Either of two conflicting values can be the wrong one.
void Simulation::Impl::explain_conflict(Failure& failure, FaultHistory::Focus focus,
                                        TimePoint second) const {
  std::vector<TimedLine> lines;
  for (const TimePoint at : {second, failure.cause_at.value_or(second)}) {
    focus.cause = at;
    auto [of_host, others, suspects] = begun_faults_.around(focus, scene());
    std::ranges::copy(suspects, std::back_inserter(failure.suspects));
    std::vector<TimedLine> printed = output.lines_around(at, *the_world);
    const auto shown = static_cast<std::ptrdiff_t>(lines.size());
    for (auto* const more : {&of_host, &others, &printed}) {
      for (TimedLine& each : *more) {
        const auto is_same = [&](const TimedLine& other) {
          return other.at == each.at && other.text == each.text;
        };
        if (std::none_of(lines.begin(), lines.begin() + shown, is_same))
          lines.push_back(std::move(each));
      }
    }
  }
  failure.sections.push_back(timeline("faults and output before both values", std::move(lines)));
}

// If no fault has hit a request of the case, an earlier one may have left a wrong state behind.
void Simulation::Impl::explain_case(Failure& failure, FaultHistory::Focus focus,
                                    ProcessId suite) const {
  const piccolo::detail::RunFacts::CaseEvidence& shown = *facts.failed_case;
  std::vector<Failure::Section>& sections = failure.sections;
  failure.blamed = shown.blamed;
  sections.push_back(shown.output);
  const bool is_explained = shown.blamed != 0 && shown.has_name && !focus.is_shrunk;
  std::vector<TimedLine> lines;
  if (is_explained) lines = begun_faults_.simultaneous_with(shown.requests.lines, scene());
  lines.insert(lines.begin(), shown.requests.lines.begin(), shown.requests.lines.end());
  sections.push_back(timeline(shown.requests.heading, std::move(lines)));
  if (!shown.doubt.empty()) sections.push_back({{}, {{{}, shown.doubt}}});
  focus.cause = shown.until;
  if (is_explained) {
    failure.suspects = begun_faults_.around(focus, scene()).suspects;
  } else {
    add_faults(failure, focus, shown.has_name ? "faults until its end" : "last faults");
  }
  if (!shown.has_name) {
    std::ranges::move(output.last_lines(*the_world, suite), std::back_inserter(sections));
    return;
  }
  sections.push_back(timeline("lines of the nodes in that time",
                              output.lines_of_nodes(shown.from, shown.until, *the_world)));
}

}  // namespace piccolo::sim
