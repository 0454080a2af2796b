#include "search/shrink/trials.hpp"

#include <algorithm>
#include <memory>

#include "piccolo/sim/scenario_file.hpp"
#include "run/failure.hpp"
#include "run/world_extension.hpp"

namespace piccolo::sim {
namespace {

// A candidate with more events than this is considered different from the original run.
std::uint64_t most_events(const RunResult& original) {
  constexpr std::uint64_t few = 100'000;
  return std::max(few, 4 * original.totals.events);
}

std::optional<Duration> budget_of(const ShrinkOptions& options) {
  if (options.time_budget.count() == 0) return std::nullopt;
  return options.time_budget;
}

// Without the programs, which are the same for all candidates and need not be UTF-8.
std::string request_text(Scenario scenario, std::string_view world) {
  scenario.programs = {};
  return to_toml(scenario, world);
}

}  // namespace

// `ahead` is false, because the results of running candidates can make the next ones unnecessary.
Trials::Trials(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
               const ShrinkOptions& options)
    : world_(world.name),
      seed_(seed),
      guards_(policy_of(world).guards),
      options_(options),
      limit_(budget_of(options), options.interrupted),
      runner_({world, scenario}, {.jobs = options.jobs, .fork = options.fork, .ahead = false}) {}

const RunReply& Trials::run_original() {
  original_ = run_alone({.seed = seed_, .wants = {.moments = true, .plan = true}});
  if (original_.result.violation) events_max_ = most_events(original_.result);
  return original_;
}

RunResult Trials::explain(const Scenario& scenario) {
  return run_alone({.seed = seed_, .scenario = text_of(scenario), .wants = {.explanation = true}})
      .result;
}

void Trials::report() const {
  if (report_ && why_it_must_end() != ShrinkEnd::interrupted) report_();
}

RunReply Trials::run_alone(RunRequest request) {
  report();
  return runner_
      .run_while(std::move(request),
                 [this] {
                   report();
                   return true;
                 })
      .value();
}

std::string Trials::text_of(const Scenario& scenario) const {
  const bool has_less = scenario.events_max > 0 && scenario.events_max <= events_max_;
  if (has_less || events_max_ == 0) return request_text(scenario, world_);
  Scenario capped = scenario;
  capped.events_max = events_max_;
  return request_text(std::move(capped), world_);
}

// A run that throws does not count: the scenario is not valid with this seed.
bool Trials::breaks(const RunReply& run) const {
  const auto& violation = run.result.violation;
  return !run.error && violation && !run.result.is_wrong_setup &&
         is_same_failure(*violation, *original_.result.violation);
}

Trials::Verdict Trials::judge(const Outcome& outcome, std::optional<unsigned> guards_min) const {
  Verdict result;
  if (!outcome.known) return result;
  if (!guards_min || !outcome.breaks) return {0, 0, true, outcome.breaks};
  for (; result.broken < *guards_min; ++result.asked) {
    const unsigned possible = result.broken + guards_ - result.asked;
    if (possible < *guards_min) break;
    if (result.asked == outcome.guards.size()) return result;
    if (outcome.guards[result.asked]) ++result.broken;
  }
  result.clear = true;
  result.passed = result.broken >= *guards_min;
  return result;
}

// A run need not go further than the original one did.
void Trials::start(const std::string& scenario, std::uint64_t other, Runner::Receiver receiver) {
  const Failure& failure = original_.result.violation->failure;
  const bool may_be_late = failure.is_after_recovery || original_.result.trace_hash == 0;
  RunRequest request{.seed = seed_,
                     .scenario = scenario,
                     .until = may_be_late ? RunEnd::shutdown : RunEnd::recovery,
                     .wants = {.moments = true}};
  if (other == 0) {
    request.checkpoints = checkpoints_;
  } else {
    request.seed += other;
    request.wants.moments = false;
  }
  runner_.add(std::move(request), std::move(receiver));
}

void Trials::handle_results() {
  runner_.wait();
  report();
}

// Starts the next run that is needed to decide about a candidate.
void Trials::start_next(const std::string& key, Outcome& outcome) {
  outcome.under_way = true;
  if (outcome.known) {
    const std::size_t index = outcome.guards.size();
    return start(key, index + 1, [this, &outcome, index](const RunReply& run) {
      outcome.under_way = false;
      if (outcome.guards.size() == index) outcome.guards.push_back(breaks(run));
    });
  }
  start(key, 0, [this, &outcome](const RunReply& run) {
    outcome.under_way = false;
    outcome.known = true;
    outcome.breaks = breaks(run);
    if (outcome.breaks) outcome.run = run.result;
  });
}

// Runs candidates until the first good one among the first `size` is known, or that there is none,
// or until the time is over.
void Trials::decide(const std::vector<std::string>& keys, std::size_t size,
                    std::optional<unsigned> guards_min) {
  std::vector<Outcome*> outcomes;
  outcomes.reserve(size);
  for (std::size_t index = 0; index < size; ++index) outcomes.push_back(&known_[keys[index]]);
  for (;;) {
    bool decided = true;
    for (std::size_t index = 0; index < size; ++index) {
      const Verdict now = judge(*outcomes[index], guards_min);
      if (now.passed) break;
      if (now.clear) continue;
      decided = false;
      if (why_it_must_end() != ShrinkEnd::smallest) return;
      if (runner_.wanted() == 0) break;
      if (!outcomes[index]->under_way) start_next(keys[index], *outcomes[index]);
    }
    if (decided) return;
    handle_results();
  }
}

ShrinkEnd Trials::why_it_must_end() const {
  const auto why = limit_.reached(runner_.time_used());
  if (!why) return ShrinkEnd::smallest;
  return *why == CampaignEnd::interrupted ? ShrinkEnd::interrupted : ShrinkEnd::time_budget;
}

// The number of candidates for which the remaining runs are enough in any case.
std::size_t Trials::affordable(const std::vector<std::string>& keys, bool with_guards) const {
  std::uint64_t cost = runs_;
  for (std::size_t index = 0; index < keys.size(); ++index) {
    const auto paid = charged_.find(keys[index]);
    if (paid == charged_.end()) ++cost;
    if (with_guards) cost += guards_ - (paid == charged_.end() ? 0 : paid->second);
    if (cost > options_.runs_max) return index;
  }
  return keys.size();
}

void Trials::charge(const std::string& key, const Outcome& outcome,
                    std::optional<unsigned> guards_min) {
  const auto [paid, is_new] = charged_.try_emplace(key, 0);
  if (is_new) ++runs_;
  const unsigned asked = judge(outcome, guards_min).asked;
  if (asked <= paid->second) return;
  runs_ += asked - paid->second;
  paid->second = asked;
}

std::optional<Trials::Hit> Trials::first(const std::vector<Scenario>& candidates,
                                         std::optional<unsigned> guards_min) {
  if (over() || candidates.empty()) return std::nullopt;
  std::vector<std::string> keys;
  keys.reserve(candidates.size());
  for (const Scenario& candidate : candidates) keys.push_back(text_of(candidate));
  const std::size_t size = affordable(keys, guards_min.has_value());
  decide(keys, size, guards_min);
  for (std::size_t index = 0; index < size; ++index) {
    const Outcome& outcome = known_[keys[index]];
    const Verdict now = judge(outcome, guards_min);
    if (!now.clear) {  // the time was over before it was decided
      end_ = why_it_must_end();
      return std::nullopt;
    }
    charge(keys[index], outcome, guards_min);
    if (now.passed) return Hit{index, outcome.run};
  }
  if (size < candidates.size()) end_ = ShrinkEnd::runs_max;
  return std::nullopt;
}

Trials::Others Trials::try_seeds(const Scenario& scenario, unsigned count,
                                 const std::function<bool()>& must_end) {
  const std::string text = text_of(scenario);
  std::vector<bool>& known = known_[text].guards;
  // By the position among the other seeds; results arrive in any order.
  const auto results = std::make_shared<std::map<std::size_t, bool>>();
  for (std::size_t started = known.size(); known.size() < count && !must_end();) {
    for (std::size_t wanted = runner_.wanted(); wanted > 0 && started < count;
         --wanted, ++started) {
      start(text, started + 1,
            [this, results, started](const RunReply& run) { (*results)[started] = breaks(run); });
    }
    handle_results();
    while (results->contains(known.size())) known.push_back(results->at(known.size()));
  }
  const auto tried = static_cast<unsigned>(std::min<std::size_t>(known.size(), count));
  return {tried, static_cast<unsigned>(std::count(known.begin(), known.begin() + tried, true))};
}

unsigned Trials::guards_broken(const Scenario& scenario) {
  const auto must_end = [this] { return why_it_must_end() != ShrinkEnd::smallest; };
  constexpr unsigned guards_enough = 6;
  return std::min(try_seeds(scenario, guards_, must_end).broken, guards_enough);
}

Trials::Others Trials::try_others(const Scenario& scenario, unsigned count) {
  const Duration late = options_.time_budget + options_.time_budget / 4;
  return try_seeds(scenario, count, [this, late] {
    return why_it_must_end() == ShrinkEnd::interrupted ||
           (late.count() > 0 && runner_.time_used() >= late);
  });
}

}  // namespace piccolo::sim
