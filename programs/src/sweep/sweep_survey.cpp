#include "sweep_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "faults/tuning.hpp"
#include "pass_follower.hpp"
#include "piccolo/core/random.hpp"
#include "sweep_parts.hpp"

namespace piccolo::programs {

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

// A write can have a random name beside something that never repeats, such as the time in a signed
// request. So its words count too. Short ones would repeat by chance.
void SweepSurvey::wrote_bytes(ProcessId suite, std::string_view bytes) {
  constexpr std::size_t word_size_min = 4;
  std::optional<Pass>& pass = suites_.at(suite).running;
  if (!pass || !tries_same_order_) return;
  pass->writes.insert(site_hash(bytes));
  const auto is_in_word = [](char each) {
    return (each >= '0' && each <= '9') || (each >= 'a' && each <= 'z') ||
           (each >= 'A' && each <= 'Z');
  };
  while (!bytes.empty()) {
    const std::string_view word(bytes.begin(), std::ranges::find_if_not(bytes, is_in_word));
    if (word.size() >= word_size_min) pass->writes.insert(site_hash(word));
    bytes.remove_prefix(std::max<std::size_t>(word.size(), 1));
  }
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

// A first pass can have more requests and cases than later ones, for example to create tables.
bool SweepSurvey::keeps_order(const Suite& suite, const Pass& later) {
  constexpr std::uint64_t matched_percent = 80;
  const std::vector<SuitePasses::PlacedCase>& first = suite.passes[0].results.cases;
  std::set<std::string_view> known;
  for (const SuitePasses::PlacedCase& each : first) known.insert(each.key);
  for (auto next = first.begin(); const SuitePasses::PlacedCase& each : later.results.cases) {
    if (!known.contains(each.key)) continue;
    next = std::ranges::find(next, first.end(), each.key, &SuitePasses::PlacedCase::key);
    if (next == first.end()) return false;
    ++next;
  }
  if (!later.has_passed) return true;  // its requests say nothing
  const SuiteSweep sweep = sweep_of(suite, false);
  PassReader reader(sweep);
  PassFollower follower(sweep, {});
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
  const std::vector<Pass>& passes = suite.passes;
  return !passes[2].has_passed || std::ranges::any_of(passes[2].writes, [&passes](auto each) {
    return passes[0].writes.contains(each) && !passes[1].writes.contains(each);
  });
}

// The summary must say what a complete sweep leaves out.
void SweepSurvey::remark_on_gaps(piccolo::detail::SuitePass& pass) const {
  if (pass.sweeps.empty()) return;
  std::vector<std::string>& remarks = pass.sweeps.front().remarks;
  std::uint64_t left_out = 0;
  for (const piccolo::detail::SuitePass::Link& link : pass.links) {
    const auto has_link = [&link](const SuiteSweep& each) {
      return each.links.contains({link.caller, link.server});
    };
    if (link.caller != link.server && std::ranges::none_of(pass.sweeps, has_link))
      left_out += link.requests;
  }
  if (left_out > 0) {
    remarks.push_back(fmt::format(
        "{} requests are not swept: those of other clients, of nodes that call each other, and of "
        "all nodes if there are several suites",
        left_out));
  }
  for (const auto& [process, suite] : suites_) {
    if (std::ranges::count(pass.sweeps, process, &SuiteSweep::suite) == 0) {
      remarks.push_back(fmt::format(
          "`{}` is not swept: it fails without faults, or no node on another host answers it",
          world_.process_name(process)));
    }
  }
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
    // All suites would get the same bytes again, and only the shuffled ones are tried with them.
    if (is_restored && (suites_.size() > 1 || repeats_names(suite))) {
      has_one_pass = true;
      sweep.remarks.emplace_back(
          "each seed sweeps only one pass, because the random bytes that keep the order of the "
          "cases "
          "could also repeat their keys; with a fixed order, the sweep is faster");
    }
    pass->sweeps.push_back(std::move(sweep));
  }
  pass->affordable_passes = static_cast<std::uint32_t>(
      std::clamp(tuned.calls_max / calls, tuned.passes_min, tuned.passes_max));
  // System calls say nothing of a suite that computes, so a sweep also has no more passes than a
  // seed of another theme can have. Those fit into the time limit that the user has chosen.
  constexpr Duration longest_random_phase = std::chrono::seconds(30);
  const auto fitting = static_cast<std::uint32_t>(std::clamp<std::uint64_t>(
      static_cast<std::uint64_t>(longest_random_phase / (pass->time + tuning::paced.rest)),
      tuned.passes_min, pass->affordable_passes));
  const std::uint32_t passes = has_one_pass ? 1 : fitting;
  for (SuiteSweep& each : pass->sweeps) each.passes_max = passes;
  remark_on_gaps(*pass);
  pass->same_order = needs_same_bytes ? passes : 0;
  return pass;
}

}  // namespace piccolo::programs
