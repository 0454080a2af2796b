#include "suite_passes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "faults/stable_sort.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/case_counts.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {

SuitePasses::SuitePasses(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation),
      world_(simulation.world()),
      facts_(facts),
      measured_(simulation.scenario().measured_pass.get()),
      same_order_(simulation.scenario().same_order) {
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (!client.must_succeed) continue;
    suites_[client.run].client = &client;
    simulation.facts().lists_requests |= is_test_suite(*client.keys);
  }
  if (suites_.empty()) return;
  world_.add_observer(*this);
  simulation.facts().requests_of_failure = [this] { return requests_of_failure(); };
  simulation.facts().suite.same_order = measured_ != nullptr && measured_->same_order > 0 ? 1U : 0U;
  simulation.at_heal([this] { healed_at_ = world_.now(); });
}

void SuitePasses::program_started(ProcessId process) {
  const auto found = suites_.find(process);
  if (found == suites_.end()) return;
  Suite& suite = found->second;
  suite.began = world_.now();
  suite.traffic.clear();
  suite.announced = {};
  suite.results.is_judged = false;
  ++suite.starts;
  if (suite.client->steering != nullptr) {
    const bool is_repeated = suite.starts <= same_order_;
    suite.client->steering->random_seed =
        is_repeated ? std::optional(seed_of_same_order) : std::nullopt;
  }
  std::uint32_t& passes = simulation_.facts().suite.passes;
  if (!simulation_.healed()) passes = std::max(passes, suite.starts);
}

void SuitePasses::program_exited(ProcessId process, int /*code*/) {
  const auto found = suites_.find(process);
  if (found == suites_.end() || facts_.attempts.is_stopping(process)) return;
  ++found->second.exits;
  found->second.ended = {found->second.began, world_.now()};
  const std::uint32_t passes = simulation_.scenario().passes;
  const auto is_done = [passes](const auto& each) { return each.second.exits >= passes; };
  if (passes > 0 && std::ranges::all_of(suites_, is_done)) simulation_.facts().end_fault_phase();
}

void SuitePasses::use(ProcessId process, bool is_sent) {
  const auto found = suites_.find(process);
  if (found != suites_.end() && !found->second.client->keys->results.empty())
    found->second.traffic.push_back({world_.now(), is_sent});
}

// A client that gives up on a reply closes its connection. Other closes say nothing about a case.
void SuitePasses::closed(const StreamEnd& end) {
  const auto found = suites_.find(end.process);
  if (found == suites_.end() || found->second.traffic.empty()) return;
  if (found->second.traffic.back().is_sent) use(end.process, false);
}

std::string SuitePasses::key_of(ProcessId client, const std::string& class_name,
                                const std::string& name) const {
  return fmt::format("{}\n{}\n{}", world_.process_name(client), class_name, name);
}

// gotestsum writes the failed cases first. A runner that shuffles its cases keeps its own order.
bool SuitePasses::restore_order(ProcessId client, const JunitFile& file,
                                std::vector<JunitFile::Case>& cases) const {
  if (measured_ == nullptr) return true;
  const auto position = [&](const JunitFile::Case& each) {
    const auto found = measured_->cases.find(key_of(client, each.class_name, each.name));
    return found == measured_->cases.end() ? UINT64_MAX : found->second.position;
  };
  std::set<std::string> failed;
  for (const JunitFile::Failure& each : file.failures)
    failed.insert(key_of(client, each.class_name, each.name));
  std::vector<std::uint64_t> of_passed;
  std::set<std::string> seen;  // several cases can have one name
  bool has_new_case = false;
  for (const JunitFile::Case& each : cases) {
    has_new_case |= position(each) == UINT64_MAX;
    const std::string key = key_of(client, each.class_name, each.name);
    if (position(each) != UINT64_MAX && !failed.contains(key) && seen.insert(key).second)
      of_passed.push_back(position(each));
  }
  const bool is_in_order = std::ranges::is_sorted(of_passed);
  if (is_in_order && !has_new_case) cases = stably_sorted(std::move(cases), position);
  return is_in_order;
}

// A fault often takes effect at the very end of a case, because it ends that case. The middle of
// the wait that it has disturbed is further from the neighbours.
std::vector<TimePoint> SuitePasses::disturbed_moments(const Suite& suite,
                                                      const Excuses::Faults& faults) const {
  std::vector<TimePoint> moments;
  for (const BegunFault& fault : faults) {
    const std::optional<TimePoint> effect = first_effect_of(fault);
    if (!effect || *effect < suite.began) continue;
    const auto answer =
        std::find_if(std::ranges::lower_bound(suite.traffic, *effect, {}, &NetworkUse::at),
                     suite.traffic.end(), [](const NetworkUse& each) { return !each.is_sent; });
    if (answer == suite.traffic.end() || answer == suite.traffic.begin()) continue;
    moments.push_back(answer->at - (answer->at - std::prev(answer)->at) / 2);
  }
  std::ranges::sort(moments);
  return moments;
}

// The span is an estimate. A case that only sleeps must not get the requests of its neighbours.
bool SuitePasses::has_disturbed(TimeSpan span, const std::vector<TimePoint>& moments,
                                const Suite& suite) {
  constexpr Duration error_max = std::chrono::milliseconds(20);
  const auto has_any = [](const auto& sorted, TimeSpan within, auto time_of) {
    const auto next = std::ranges::lower_bound(sorted, within.from, {}, time_of);
    return next != sorted.end() && std::invoke(time_of, *next) < within.until;
  };
  if (suite.results.error == Duration(0)) return has_any(moments, span, std::identity());
  const Duration edge = std::min((span.until - span.from) / 4, error_max);
  const TimeSpan middle{span.from + edge, span.until - edge};
  return has_any(moments, middle, std::identity()) ||
         (has_any(moments, span, std::identity()) &&
          has_any(suite.traffic, middle, &NetworkUse::at));
}

std::optional<std::vector<TimeSpan>> SuitePasses::located(
    const Suite& suite, std::span<const JunitFile::Case> cases) const {
  if (!locator_ || !suite.results.has_measured_order) return std::nullopt;
  const std::vector<PlacedCase> all = locator_(suite.client->run);
  std::vector<TimeSpan> spans;
  for (auto next = all.begin(); const JunitFile::Case& each : cases) {
    next = std::find_if(next, all.end(), [&each](const PlacedCase& placed) {
      return placed.name == each.name && placed.class_name == each.class_name;
    });
    if (next == all.end()) return std::nullopt;
    spans.push_back(next++->span.value_or(TimeSpan()));
  }
  return spans;
}

// Puts the cases into the order in which they ran, returns their spans, and sets `Results::error`.
std::optional<std::vector<TimeSpan>> SuitePasses::place(Suite& suite, const JunitFile& file,
                                                        std::vector<JunitFile::Case>& cases) const {
  const TimePoint now = world_.now();
  if (suite.announced.spans_of(cases, now)) {
    cases = stably_sorted(std::move(cases), [&](const JunitFile::Case& each) {
      const std::optional<std::vector<TimeSpan>> own = suite.announced.spans_of({&each, 1}, now);
      return own ? std::pair(own->front().from, own->front().until) : std::pair(now, now);
    });
    suite.results.error = Duration(0);
    std::vector<JunitFile::Case> copy = cases;
    suite.results.has_measured_order = restore_order(suite.client->run, file, copy);
    return suite.announced.spans_of(cases, now);
  }
  suite.results.has_measured_order = restore_order(suite.client->run, file, cases);
  const TimeSpan pass{suite.began, now};
  const TimeSpan in_use =
      suite.traffic.empty() ? pass : TimeSpan{suite.traffic.front().at, suite.traffic.back().at};
  auto spans = place_cases(cases, pass, in_use);
  const auto has_time = [](const JunitFile::Case& each) { return each.time.count() > 0; };
  if (spans && std::ranges::any_of(cases, has_time))
    suite.results.error = error_of_places(cases, pass, in_use);
  // Some runners leave out the time of their hooks, in which a client can wait to reconnect.
  auto exact =
      suite.results.error > 2 * detail::paced_latency ? located(suite, cases) : std::nullopt;
  if (!exact) return spans;
  suite.results.error = Duration(0);
  return exact;
}

// It has run less than half of its cases or, if those are not known, of its requests.
bool SuitePasses::is_cut_short(const Suite& suite) const {
  const std::string prefix = world_.process_name(suite.client->run) + '\n';
  const auto cases = std::ranges::count_if(
      measured_->cases, [&prefix](const auto& each) { return each.first.starts_with(prefix); });
  if (cases > 0) return 2 * std::ssize(suite.results.cases) < cases;
  std::uint64_t requests = 0;
  for (const detail::SuitePass::Link& each : measured_->links) requests += each.requests;
  const std::vector<detail::ServedRequest>& all = simulation_.facts().requests;
  const auto first = std::ranges::lower_bound(all, suite.began, {}, &detail::ServedRequest::at);
  return 2 * static_cast<std::uint64_t>(all.end() - first) < requests;
}

void SuitePasses::add_results(const RunProcesses::Client& client, const JunitFile* file,
                              std::span<const FailedCase> outages,
                              std::span<const FailedCase> wrong) {
  Suite& suite = suites_.at(client.run);
  suite.results = {.is_judged = true};
  if (file != nullptr) add_cases(suite, *file, outages, wrong);
  const std::uint32_t wanted = simulation_.facts().whole_passes;
  if (wanted == 0 || (is_test_suite(*client.keys) && is_cut_short(suite))) return;
  ++suite.whole_passes;
  const auto is_done = [wanted](const auto& each) { return each.second.whole_passes >= wanted; };
  if (std::ranges::all_of(suites_, is_done)) simulation_.facts().end_fault_phase();
}

void SuitePasses::add_cases(Suite& suite, const JunitFile& file,
                            std::span<const FailedCase> outages,
                            std::span<const FailedCase> wrong) {
  const RunProcesses::Client& client = *suite.client;
  std::vector<JunitFile::Case> cases = innermost_cases(file);
  const auto spans = place(suite, file, cases);
  const Excuses::Faults faults = facts_.excuses.so_far(world_.process_host(client.run));
  const std::vector<TimePoint> moments = disturbed_moments(suite, faults);
  if (!suite.results.error && !moments.empty()) {
    simulation_.facts().warn(
        {.text = fmt::format("the cases of {} run in parallel or have no times, so only those that "
                             "failed count as having met a fault",
                             client.section),
         .is_remark = true});
  }
  std::set<std::string> disturbed;
  if (std::ranges::any_of(faults,
                          [](const auto& each) { return first_effect_of(each).has_value(); })) {
    for (const FailedCase& each : outages)
      disturbed.insert(key_of(client.run, each.class_name, each.name));
  }
  std::uint64_t during_faults = 0;
  std::vector<sim::RunTotals::Case> counts;
  for (std::size_t at = 0; at < cases.size(); ++at) {
    PlacedCase& placed = suite.results.cases.emplace_back(
        PlacedCase{key_of(client.run, cases[at].class_name, cases[at].name), cases[at].class_name,
                   cases[at].name});
    bool has_met_fault = disturbed.contains(placed.key);
    if (spans) {
      placed.span = (*spans)[at];
      has_met_fault |= has_disturbed(*placed.span, moments, suite);
    }
    const bool is_early = placed.span && healed_at_ && placed.span->from < *healed_at_;
    during_faults +=
        healed_at_ && suite.began < *healed_at_ && (is_early || has_met_fault) ? 1U : 0U;
    counts.push_back(
        {client.section, cases[at].class_name, cases[at].name, 1, has_met_fault ? 1U : 0U});
  }
  sim::add_cases(simulation_.facts().cases, counts);
  if (suite.results.error && simulation_.is_logging()) mark_cases(client, cases, outages, wrong);
  if (!client.keys->outages) return;
  const std::uint64_t count = file.cases.size();
  simulation_.evaluated("cases of " + client.section, count, healed_at_ ? during_faults : count);
  if (suite.results.error) watch_outages(suite, cases, outages, moments);
}

// `cases` are those of `Results::cases`, which have spans.
void SuitePasses::watch_outages(const Suite& suite, std::span<const JunitFile::Case> cases,
                                std::span<const FailedCase> outages,
                                const std::vector<TimePoint>& moments) {
  std::map<std::string, const FailedCase*> failures;
  for (const FailedCase& each : outages)
    failures.try_emplace(key_of(suite.client->run, each.class_name, each.name), &each);
  std::vector<OutageWatch::Case> watched;
  for (std::size_t at = 0; at < cases.size(); ++at) {
    const PlacedCase& placed = suite.results.cases[at];
    const TimeSpan span = placed.span.value_or(TimeSpan());
    const auto failure = failures.find(placed.key);
    const auto use = std::ranges::lower_bound(suite.traffic, span.from, {}, &NetworkUse::at);
    watched.push_back(
        {placed.key, span, cases[at].time, failure == failures.end() ? nullptr : failure->second,
         has_disturbed(span, moments, suite), use != suite.traffic.end() && use->at < span.until});
  }
  const bool is_waiting = !suite.traffic.empty() && suite.traffic.back().is_sent;
  outages_.pass_ended({*suite.client, suite.starts, suite.began, watched, moments, is_waiting});
}

// For the report page. `cases` are those of `Results::cases`.
void SuitePasses::mark_cases(const RunProcesses::Client& client,
                             std::span<const JunitFile::Case> cases,
                             std::span<const FailedCase> outages,
                             std::span<const FailedCase> wrong) {
  using Mark = detail::RunMarks::Case;
  std::map<std::string, std::pair<Mark::Outcome, const FailedCase*>> failures;
  for (const FailedCase& each : outages)
    failures[key_of(client.run, each.class_name, each.name)] = {Mark::Outcome::excused, &each};
  for (const FailedCase& each : wrong)
    failures[key_of(client.run, each.class_name, each.name)] = {Mark::Outcome::failed, &each};
  const std::vector<PlacedCase>& placed = suites_.at(client.run).results.cases;
  for (std::size_t at = 0; at < cases.size(); ++at) {
    const TimeSpan span = placed[at].span.value_or(TimeSpan());
    Mark& mark = simulation_.facts().marks.cases.emplace_back(
        Mark{client.run, cases[at].name, span.from, span.until});
    if (const auto found = failures.find(placed[at].key); found != failures.end()) {
      mark.outcome = found->second.first;
      mark.message = sim::cut_line(found->second.second->message, 300);
    }
  }
}

SuitePasses::Place SuitePasses::note_failure(const RunProcesses::Client& client,
                                             const FailedCase& failed) {
  const Suite& suite = suites_.at(client.run);
  Place place{{suite.began, world_.now()}, std::nullopt};
  const auto found = std::ranges::find(
      suite.results.cases, key_of(client.run, failed.class_name, failed.name), &PlacedCase::key);
  if (found == suite.results.cases.end()) return place;
  failed_ = *found;
  if (suite.results.error) place = {place.pass, found->span, *suite.results.error};
  return place;
}

// By server.
std::vector<std::uint64_t> SuitePasses::requests_before(TimePoint time) const {
  std::vector<std::uint64_t> counts(world_.host_count());
  for (const detail::ServedRequest& each : simulation_.facts().requests) {
    if (each.at >= time) break;
    ++counts[each.server];
  }
  return counts;
}

void SuitePasses::add_requests(TimeSpan span, const std::vector<std::uint64_t>& before_if_calm,
                               bool is_of_case, std::vector<detail::Failure::Requests>& to) const {
  const std::vector<std::uint64_t> before = requests_before(span.from);
  const std::vector<std::uint64_t> after = requests_before(span.until + Duration(1));
  for (HostId host = 0; host < std::min(after.size(), before_if_calm.size()); ++host) {
    if (after[host] > 0)
      to.push_back({world_.host_name(host), before[host] + 1, after[host], before_if_calm[host] + 1,
                    is_of_case});
  }
}

std::vector<detail::Failure::Requests> SuitePasses::requests_of_failure() const {
  std::vector<detail::Failure::Requests> requests;
  if (failed_ && failed_->span && measured_ != nullptr) {
    if (const auto calm = measured_->cases.find(failed_->key); calm != measured_->cases.end())
      add_requests(*failed_->span, calm->second.requests_before, true, requests);
  }
  TimePoint began = world_.now();
  for (const auto& [process, suite] : suites_) began = std::min(began, suite.began);
  add_requests({began, world_.now()}, std::vector<std::uint64_t>(world_.host_count()), false,
               requests);
  return requests;
}

std::optional<detail::SuitePass> SuitePasses::measure() const {
  TimeSpan all{TimePoint::max(), TimePoint()};
  for (const auto& [process, suite] : suites_) {
    if (!suite.ended) return std::nullopt;
    all = {std::min(all.from, suite.ended->from), std::max(all.until, suite.ended->until)};
  }
  if (suites_.empty()) return std::nullopt;
  const std::vector<detail::ServedRequest>& requests = simulation_.facts().requests;
  const auto first = std::ranges::lower_bound(requests, all.from, {}, &detail::ServedRequest::at);
  detail::SuitePass pass{all.until - all.from, {}, {}};
  std::map<HostPair, std::uint64_t> by_link;
  for (auto each = first; each != requests.end() && each->at <= all.until; ++each)
    ++by_link[{each->caller, each->server}];
  for (const auto& [hosts, count] : by_link)
    pass.links.push_back({hosts.caller, hosts.server, count});
  for (const auto& [process, suite] : suites_) {
    std::vector<std::uint64_t> counts(world_.host_count());
    auto next = first;
    for (const PlacedCase& each : suite.results.cases) {
      for (; each.span && next != requests.end() && next->at < each.span->from; ++next)
        ++counts[next->server];
      pass.cases.try_emplace(each.key, pass.cases.size(),
                             each.span ? counts : std::vector<std::uint64_t>());
    }
  }
  return pass;
}

}  // namespace piccolo::programs
