#include "sweeper.hpp"

#include <algorithm>
#include <utility>

#include "faults/rules.hpp"
#include "faults/steps.hpp"
#include "faults/tuning.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {
namespace {

sim::RunTotals::Sweep without_hits(const SuiteSweep& sweep, const std::string& client) {
  sim::RunTotals::Sweep totals{client, {}, sweep.remarks, sweep.is_by_kind};
  totals.seeds_per_round = sweep.seeds_per_round();
  for (const SuiteSweep::Part& part : sweep.parts) {
    std::string hits;
    for (std::uint32_t at = part.first; at < part.end; ++at) {
      if (sweep.requests[at].reply != 0) hits += '0';
    }
    totals.parts.push_back({part.class_name, part.name, std::move(hits), part.is_case});
  }
  return totals;
}

}  // namespace

Sweeper::Sweeper(sim::Simulation& simulation, const HealthFacts& facts, SuitePasses& passes)
    : simulation_(simulation),
      world_(simulation.world()),
      facts_(facts),
      passes_(passes),
      measured_(*simulation.scenario().measured_pass) {
  for (const SuiteSweep& each : measured_.sweeps) {
    const auto client =
        std::ranges::find(facts.processes.clients, each.suite, &RunProcesses::Client::run);
    if (client == facts.processes.clients.end()) continue;
    suites_[each.suite] = {&each, &*client, without_hits(each, world_.process_name(each.suite))};
  }
  simulation.facts().sweeps = [this] {
    std::vector<sim::RunTotals::Sweep> all;
    all.reserve(suites_.size());
    for (const auto& [process, suite] : suites_) all.push_back(suite.totals);
    return all;
  };
  if (!simulation.facts().sweep) return;
  requests_.emplace(simulation, facts, static_cast<SuiteRequests::Listener&>(*this));
  world_.add_observer(*this);
  passes.locate_cases_by([this](ProcessId suite) { return spans_of_cases(suite); });
}

// A case lasts from its first request to that of the next case that has made any.
std::vector<SuitePasses::PlacedCase> Sweeper::spans_of_cases(ProcessId process) {
  const Suite* const suite = running(process);
  std::vector<SuitePasses::PlacedCase> cases;
  if (suite == nullptr || !suite->sweep->has_edges) return cases;
  const std::map<std::uint32_t, TimePoint>& starts = suite->pass.value().starts;
  const auto start_of = [&](std::uint32_t part) {
    const auto found = starts.lower_bound(part);
    return found == starts.end() ? world_.now() : found->second;
  };
  for (std::uint32_t at = 0; const SuiteSweep::Part& part : suite->sweep->parts) {
    if (part.is_case)
      cases.push_back({{}, part.class_name, part.name, TimeSpan{start_of(at), start_of(at + 1)}});
    ++at;
  }
  return cases;
}

// A branch point changes the turn, even during a pass.
void Sweeper::take_turn(Suite& suite) {
  const std::optional<std::uint64_t> number = simulation_.facts().sweep;
  if (!number || std::exchange(suite.number, number) == number) return;
  const SuiteSweep::Turn& turn = suite.targets.emplace(*suite.sweep, *number).turn();
  suite.totals.seeds = turn.is_extra ? 0 : 1;
  suite.totals.aimed = turn.is_extra ? 0 : turn.targets.size();
  if (suite.pass) suite.pass->aimed = suite.targets->begin_pass();
}

void Sweeper::program_started(ProcessId process) {
  const auto found = suites_.find(process);
  if (found == suites_.end()) return;
  Suite& suite = found->second;
  suite.pass.reset();
  take_turn(suite);
  if (!suite.targets || suite.is_done() || simulation_.healed()) return;
  suite.pass = {suite.targets->begin_pass(), PassReader(*suite.sweep),
                PassFollower(*suite.sweep, suite.reactions)};
}

Sweeper::Suite* Sweeper::running(ProcessId process) {
  const auto found = suites_.find(process);
  return found != suites_.end() && found->second.pass ? &found->second : nullptr;
}

std::optional<Sweeper::Target> Sweeper::take_target(Suite& suite, const RequestMarks& marks,
                                                    PassFollower::Index found, bool is_ordered) {
  std::vector<Target>& aimed = suite.pass.value().aimed;
  const auto is_meant = [&](Target each) {
    const RequestMarks& own = suite.sweep->requests[each.request].marks;
    if (is_ordered && suite.overlooked.contains(suite.sweep->requests[each.request].part))
      return suite.pass->follower.plain_guess() == each.request;
    if (is_ordered || each.request < suite.sweep->ordered) return found == each.request;
    return own.shape != 0 ? own.shape == marks.shape : own.kind == marks.kind;
  };
  const auto meant = std::ranges::find_if(aimed, is_meant);
  if (meant == aimed.end()) return std::nullopt;
  const Target target = *meant;
  aimed.erase(meant);
  return target;
}

PassFollower::Index Sweeper::follow(Pass& pass, const SuiteRequest& request) {
  if (pass.pipeline == request.connection) {
    if (request.is_pipelined) return pass.follower.follow_rest_of_pipeline(request.marks);
    pass.pipeline.reset();
  }
  return pass.follower.follow(request.marks);
}

bool Sweeper::loses_retry(Suite& suite, const SuiteRequest& request,
                          const SuiteRequests::Write& write) {
  Pass& pass = suite.pass.value();
  if (!pass.retried || request.marks.is_handshake) return false;
  Hit& hit = pass.hits[*pass.retried];
  if (request.hosts != hit.request.hosts) return false;
  if (request.marks.text != hit.request.marks.text ||
      hit.faults.size() > tuning::sweep.retries_max) {
    pass.retried.reset();
    return false;
  }
  inject(suite, hit,
         suite.sweep->requests[hit.target.request].call + request.call - hit.request.call, write);
  return true;
}

void Sweeper::sends(ProcessId process, SuiteRequest request, const SuiteRequests::Write& write) {
  Suite* const suite = running(process);
  if (suite == nullptr) return;
  take_turn(*suite);
  Pass& pass = suite->pass.value();
  const PassReader::Place place = pass.reader.read(request);
  if (place == PassReader::Place::ignored) return;
  const bool is_ordered = place == PassReader::Place::ordered;
  const PassFollower::Index found = is_ordered ? follow(pass, request) : std::nullopt;
  if (found) {
    const std::uint32_t part = suite->sweep->requests[*found].part;
    pass.starts.erase(pass.starts.upper_bound(part), pass.starts.end());  // these were wrong
    pass.starts.try_emplace(part, request.at);
  }
  if ((is_ordered || suite->sweep->is_by_kind) && loses_retry(*suite, request, write)) return;
  if (world_.now() < pass.silent_until) return;
  const std::optional<Target> target = take_target(*suite, request.marks, found, is_ordered);
  if (!target) return;
  if (is_ordered) {
    pass.follower.add_fault();
    pass.pipeline = request.connection;
  }
  Hit& hit = pass.hits.emplace_back(Hit{*target, request});
  if (target->fault == SweepFault::lost_retries) pass.retried = pass.hits.size() - 1;
  if (target->fault != SweepFault::lost_reply)
    inject(*suite, hit, suite->sweep->requests[target->request].call, write);
}

void Sweeper::replies(ProcessId process, std::uint64_t id, std::uint64_t /*reply*/,
                      const SuiteRequests::Write& write) {
  Suite* const suite = running(process);
  if (suite == nullptr) return;
  std::vector<Hit>& hits = suite->pass.value().hits;
  const auto hit =
      std::ranges::lower_bound(hits, id, {}, [](const Hit& each) { return each.request.id; });
  if (hit != hits.end() && hit->request.id == id && hit->target.fault == SweepFault::lost_reply)
    inject(*suite, *hit, suite->sweep->requests[hit->target.request].reply, write);
}

// Each round draws again whether the connection is reset or closed.
void Sweeper::inject(Suite& suite, Hit& hit, std::uint64_t nth_if_calm,
                     const SuiteRequests::Write& write) {
  const bool is_reply = write.end.role == Role::server;
  const auto [caller, server] = hit.request.hosts;
  Draws draws(
      mix(mix(hit.target.request, std::to_underlying(hit.target.fault)), suite.number.value_or(0)));
  Fault fault;
  fault.kind = FaultKind::hup;
  fault.form = happens(tuning::paced.resets, draws) ? HupForm::reset_that : HupForm::end_that;
  fault.subjects = {is_reply ? server : caller, is_reply ? caller : server};
  fault.moment = Moment{.name = std::string(is_reply ? steps::reply : steps::call),
                        .nth = nth_if_calm,
                        .of = world_.host_name(fault.subjects.front())};
  if (hit.target.fault == SweepFault::silence) {
    fault.kind = FaultKind::hold;
    fault.form = LinkForm::both_ways;
    fault.lasting = tuning::one_of(tuning::sweep.silences, draws);
  }
  if (!simulation_.facts().inject_at_write(fault, write.end)) return;
  Pass& pass = suite.pass.value();
  pass.silent_until = world_.now() + fault.lasting;
  hit.offsets = write.offsets;
  hit.lost_from = write.offsets->written.at(std::to_underlying(write.end.role));
  hit.faults.push_back(std::move(fault));
  suggest_faults(suite, static_cast<std::size_t>(&hit - pass.hits.data()));
}

// A hit only counts if the message has not arrived, and if the failures of its pass were judged.
// Without its results, that is only true of the last failure.
std::vector<Sweeper::Target> Sweeper::real_hits(const Suite& suite,
                                                const PassFollower::Outcome& outcome) const {
  const SuitePasses::Results results = passes_.results_of(suite.sweep->suite);
  std::vector<Target> real;
  if (!results.is_judged || (!results.has_measured_order && !suite.sweep->is_by_kind)) return real;
  const bool lacks_results = results.cases.empty() && !suite.client->keys->results.empty();
  std::set<ConnectionId> hung_up;
  for (const BegunFault& each : facts_.faults) {
    if (each.watched != nullptr) hung_up.insert(each.watched->hung_up);
  }
  const std::vector<Hit>& hits = suite.pass.value().hits;
  auto followed = outcome.hits.begin();
  for (const Hit& hit : hits) {
    const PassFollower::Index request =
        hit.target.request < suite.sweep->ordered ? *followed++ : hit.target.request;
    if (!request || hit.faults.empty() || (lacks_results && &hit != &hits.back())) continue;
    const std::size_t side = hit.target.fault == SweepFault::lost_reply ? 1U : 0U;
    const bool is_lost =
        hung_up.contains(hit.request.connection) && hit.offsets->read.at(side) <= hit.lost_from;
    if (is_lost || hit.target.fault == SweepFault::silence)
      real.push_back({*request, hit.target.fault});
  }
  return real;
}

void Sweeper::program_exited(ProcessId process, int /*code*/) {
  Suite* const suite = running(process);
  if (suite == nullptr) return;
  const SuiteSweep& sweep = *suite->sweep;
  SeedTargets& targets = suite->targets.value();
  const PassFollower::Outcome outcome = suite->pass.value().follower.outcome();
  suite->reactions = outcome.reactions;
  for (const Target each : suite->pass.value().aimed) {
    if (each.request <= outcome.last) suite->overlooked.insert(sweep.requests[each.request].part);
  }
  const std::vector<Target> hits = real_hits(*suite, outcome);
  for (const Target each : hits) {
    const SuiteSweep::Request& request = sweep.requests[each.request];
    if (request.reply == 0 || each.fault > SweepFault::lost_request) continue;
    char& digit = suite->totals.parts[request.part].hits[request.number];
    digit = static_cast<char>(digit | static_cast<char>(each.fault));
  }
  std::vector<std::uint32_t> faulted;
  for (const Hit& each : suite->pass.value().hits) {
    if (!each.faults.empty()) faulted.push_back(each.target.request);
  }
  // A small suite can have had the same order twice by chance, and may have it again.
  if (sweep.is_by_kind || passes_.results_of(process).has_measured_order)
    targets.end_pass(faulted, hits, outcome.last ? sweep.requests[*outcome.last].part : 0);
  suite->totals.achieved = targets.turn().is_extra ? 0 : targets.achieved();
  suggest_faults_of_failed_case(*suite);
  suite->pass.reset();
  ++suite->passes;
  const auto is_done = [](const auto& each) { return each.second.is_done(); };
  const bool are_done = std::ranges::all_of(suites_, is_done);
  simulation_.facts().suite.has_passes_left = !are_done && passes_.failed_case() != nullptr;
  if (are_done && !measured_.has_given_passes) simulation_.facts().end_fault_phase();
}

// For `Failure::Suite`: the faults of this hit, and those of the two before it.
void Sweeper::suggest_faults(const Suite& suite, std::size_t last_hit) {
  constexpr std::size_t hits_max = 3;
  std::vector<std::vector<std::string>>& suggested = simulation_.facts().suite.faults;
  suggested.clear();
  for (std::size_t at = last_hit + 1; at-- > 0 && suggested.size() < hits_max;) {
    std::vector<std::string>& lines = suggested.emplace_back();
    for (const Fault& each : suite.pass.value().hits[at].faults)
      lines.push_back(simulation_.facts().line_of(each));
  }
}

// A request can count for a neighbouring case, so the hit of the next case is suggested too.
void Sweeper::suggest_faults_of_failed_case(const Suite& suite) {
  const SuitePasses::PlacedCase* const failed = passes_.failed_case();
  const std::vector<SuiteSweep::Part>& parts = suite.sweep->parts;
  const std::vector<Hit>& hits = suite.pass.value().hits;
  if (failed == nullptr) return;
  const auto part = std::ranges::find_if(parts, [failed](const SuiteSweep::Part& each) {
    return each.name == failed->name && each.class_name == failed->class_name;
  });
  const auto is_later = [&](const Hit& each) {
    if (part == parts.end()) return failed->span && each.request.at > failed->span->until;
    return each.target.request >= part->end && each.target.request < suite.sweep->ordered;
  };
  const auto later = static_cast<std::size_t>(std::ranges::find_if(hits, is_later) - hits.begin());
  if (later == hits.size()) return;
  suggest_faults(suite, later);
  std::vector<std::vector<std::string>>& suggested = simulation_.facts().suite.faults;
  std::ranges::rotate(suggested, suggested.begin() + 1);
}

}  // namespace piccolo::programs
