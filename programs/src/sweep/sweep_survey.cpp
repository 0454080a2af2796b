#include "sweep_survey.hpp"

#include <algorithm>
#include <utility>

#include "faults/tuning.hpp"
#include "pass_follower.hpp"
#include "sweep_parts.hpp"

namespace piccolo::programs {
namespace {

std::set<std::uint64_t> texts_of(const std::vector<SuiteRequest>& requests) {
  std::set<std::uint64_t> texts;
  for (const SuiteRequest& each : requests) texts.insert(each.marks.text);
  return texts;
}

}  // namespace

SweepSurvey::SweepSurvey(sim::Simulation& simulation, const HealthFacts& facts,
                         const SuitePasses& passes)
    : world_(simulation.world()),
      passes_(passes),
      tries_same_order_(simulation.scenario().same_order > 0),
      requests_(simulation, facts, *this) {
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (client.must_succeed && is_test_suite(*client.keys)) suites_[client.run].client = &client;
  }
  world_.add_observer(*this);
}

void SweepSurvey::program_started(ProcessId process) {
  const auto found = suites_.find(process);
  if (found == suites_.end() || found->second.is_done) return;
  Suite& suite = found->second;
  posix::Executable::Steering& steering = *suite.client->steering;
  const bool is_steered = tries_same_order_ && suite.passes.size() != 1;
  steering.random_seed = is_steered ? std::optional(seed_of_same_order) : std::nullopt;
  suite.running = Pass{.calls = steering.calls};
}

void SweepSurvey::sends(ProcessId suite, SuiteRequest request, const SuiteRequests::Write&) {
  std::optional<Pass>& pass = suites_.at(suite).running;
  if (pass && pass->requests.size() <= tuning::sweep.requests_max)
    pass->requests.push_back(request);
}

void SweepSurvey::replies(ProcessId suite, std::uint64_t id, std::uint64_t reply,
                          const SuiteRequests::Write&) {
  std::optional<Pass>& pass = suites_.at(suite).running;
  if (!pass) return;
  const auto found = std::ranges::lower_bound(pass->requests, id, {}, &SuiteRequest::id);
  if (found == pass->requests.end() || found->id != id) return;
  found->reply = reply;
  found->replied_at = world_.now();
}

void SweepSurvey::program_exited(ProcessId process, int code) {
  const auto found = suites_.find(process);
  if (found == suites_.end()) return;
  Suite& suite = found->second;
  std::optional<Pass> pass = std::exchange(suite.running, std::nullopt);
  if (!pass || (code != 0 && suite.passes.empty())) return;
  pass->results = passes_.results_of(process);
  pass->calls = suite.client->steering->calls - pass->calls;
  pass->has_passed = code == 0;
  suite.passes.push_back(std::move(*pass));
  const std::size_t count = suite.passes.size();
  if (count == 2) suite.is_shuffled = !keeps_order(suite, suite.passes.back());
  suite.is_done = count == 3 || code != 0 || suite.passes.front().requests.empty() ||
                  (count == 2 && !(suite.is_shuffled && tries_same_order_));
  const auto has_pass = [](const auto& each) { return !each.second.passes.empty(); };
  if (!first_ && std::ranges::all_of(suites_, has_pass)) first_ = passes_.measure();
}

// A suite that has never passed is not this class's to wait for.
bool SweepSurvey::is_done() const {
  return std::ranges::all_of(
      suites_, [](const auto& each) { return each.second.is_done || each.second.passes.empty(); });
}

SuiteSweep SweepSurvey::sweep_of(const Suite& suite, bool is_by_kind) {
  const bool has_second = suite.passes.size() > 1 && suite.passes[1].has_passed;
  SuiteSweep sweep = divide_pass(suite.passes[0].requests, suite.passes[0].results,
                                 suite.passes[has_second ? 1 : 0].requests, is_by_kind);
  sweep.suite = suite.client->run;
  return sweep;
}

// A first pass can have more requests than later ones, for example to create tables.
bool SweepSurvey::keeps_order(const Suite& suite, const Pass& later) {
  constexpr std::uint64_t matched_percent = 80;
  const auto key = &SuitePasses::PlacedCase::key;
  if (!std::ranges::equal(suite.passes[0].results.cases, later.results.cases, {}, key, key))
    return false;
  if (!later.has_passed) return true;  // its requests say nothing
  const SuiteSweep sweep = sweep_of(suite, false);
  PassReader reader(sweep);
  PassFollower follower(sweep);
  std::uint32_t ordered = 0;
  for (SuiteRequest each : later.requests) {
    if (reader.read(each) != PassReader::Place::ordered) continue;
    follower.follow(each.marks);
    ++ordered;
  }
  return std::uint64_t{100} * follower.outcome().matched >=
         matched_percent * std::min(ordered, sweep.ordered);
}

// If a suite makes its keys unique with random bytes, a pass with the same bytes would find the
// data of an earlier one, which cannot happen on a real machine.
bool SweepSurvey::repeats_names(const Suite& suite) {
  const std::set<std::uint64_t> first = texts_of(suite.passes[0].requests);
  const std::set<std::uint64_t> second = texts_of(suite.passes[1].requests);
  return !suite.passes[2].has_passed ||
         std::ranges::any_of(suite.passes[2].requests, [&](const SuiteRequest& each) {
           return !each.is_readable ||
                  (first.contains(each.marks.text) && !second.contains(each.marks.text));
         });
}

std::optional<piccolo::detail::SuitePass> SweepSurvey::result() const {
  const auto& tuned = tuning::sweep;
  std::optional<piccolo::detail::SuitePass> pass = first_ ? first_ : passes_.measure();
  if (!pass) return pass;
  std::uint64_t calls = 1;
  bool needs_same_bytes = false;
  bool has_one_pass = false;
  for (const auto& [process, suite] : suites_) {
    if (suite.passes.empty()) continue;
    calls += suite.passes[0].calls + tuned.calls_per_request * suite.passes[0].requests.size();
    const bool is_restored = suite.passes.size() == 3 && keeps_order(suite, suite.passes[2]);
    SuiteSweep sweep = sweep_of(suite, suite.is_shuffled && !is_restored);
    if (sweep.requests.empty()) continue;
    needs_same_bytes |= is_restored;
    if (is_restored && repeats_names(suite)) {
      has_one_pass = true;
      sweep.remarks.emplace_back(
          "each seed sweeps only one pass, because the suite uses random bytes both for the order "
          "of "
          "its cases and in its requests; with a fixed order, the sweep is faster");
    }
    pass->sweeps.push_back(std::move(sweep));
  }
  pass->affordable_passes = static_cast<std::uint32_t>(
      std::clamp(tuned.calls_max / calls, tuned.passes_min, tuned.passes_max));
  const std::uint32_t passes = has_one_pass ? 1 : pass->affordable_passes;
  for (SuiteSweep& each : pass->sweeps) each.passes_max = passes;
  pass->same_order = needs_same_bytes ? passes : 0;
  return pass;
}

}  // namespace piccolo::programs
