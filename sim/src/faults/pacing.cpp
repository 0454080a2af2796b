#include "faults/pacing.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>
#include <vector>

#include "faults/fault_limits.hpp"
#include "faults/fault_strength.hpp"
#include "faults/rules.hpp"
#include "faults/stable_sort.hpp"
#include "faults/steps.hpp"
#include "faults/suite_seeds.hpp"
#include "faults/themes.hpp"
#include "faults/tuning.hpp"

namespace piccolo {
namespace {

using detail::SuitePass;
using tuning::paced;

bool can_be_paced(FaultKind kind, const FaultSet& kinds, const FaultProfile& profile) {
  return kinds.has(kind) && is_left_to_incidents(kind, profile);
}

struct PacedServer {
  HostId host = 0;
  std::uint64_t requests = 0;  // in one pass, including those that get no faults
  std::vector<SuitePass::Link> links = {};
};

// The members of a cluster call each other all the time, whatever the suite does. Their links are
// left to the other themes.
std::vector<PacedServer> servers_of(const SuitePass& pass, const FaultScene& scene) {
  std::map<HostId, PacedServer> by_host;
  for (const SuitePass::Link& link : pass.links) {
    const auto is_reverse = [&link](const SuitePass::Link& each) {
      return each.caller == link.server && each.server == link.caller;
    };
    PacedServer& server = by_host.try_emplace(link.server, link.server).first->second;
    server.requests += link.requests;
    if (link.caller < scene.hosts.size() && std::ranges::none_of(pass.links, is_reverse))
      server.links.push_back(link);
  }
  std::vector<PacedServer> servers;
  for (auto& [host, server] : by_host) {
    if (!server.links.empty()) servers.push_back(std::move(server));
  }
  return servers;
}

// A fault between the suite and a service mostly ends the case. One behind the service tests it.
void keep_dependencies(std::vector<PacedServer>& servers) {
  const std::vector<PacedServer> all = servers;
  std::erase_if(servers, [&all](const PacedServer& server) {
    return std::ranges::any_of(all, [&server](const PacedServer& other) {
      return std::ranges::count(other.links, server.host, &SuitePass::Link::caller) > 0;
    });
  });
  if (servers.empty()) servers = all;
}

// Draws the faults of one server. Each begins when the server has read a request, so it can hit the
// reply to that request, or the next request.
class ServerFaults {
 public:
  ServerFaults(const PacedServer& server, const FaultScene& scene, Draws& draws, FaultPlan& plan)
      : server_(server), scene_(scene), draws_(draws), plan_(plan) {}

  void add_small_fault(std::uint64_t nth) {
    using enum tuning::SmallFault;
    choose_request(nth);
    switch (tuning::one_of(paced.small_faults, draws_)) {
      case lost_reply:
        return hang_up(server_.host, caller_);
      case lost_request:
        return hang_up(caller_, server_.host);
      case half_reply:
        return cut_reply();
      case late_reply:
        return hold(LinkForm::one_way, server_.host, caller_, paced.late);
      case late_request:
        return hold(LinkForm::one_way, caller_, server_.host, paced.late);
      case silence:
        return hold(LinkForm::both_ways, caller_, server_.host, paced.silence_lasts);
      case failed_retries:
        return fail_retries();
    }
  }

  void add_restart(std::uint64_t nth) {
    choose_request(nth);
    stop(paced.restart);
  }

  void add_outage(std::uint64_t nth, tuning::Times length, bool may_stop) {
    choose_request(nth);
    const Duration lasting = draw_time(length);
    if (may_stop && happens(paced.outage_is_stop, draws_) && stop(lasting)) return;
    add(FaultKind::refuse, RefuseForm::all, {server_.host}, lasting);
    hang_up(caller_, server_.host);
  }

 private:
  void choose_request(std::uint64_t nth) {
    nth_ = nth;
    std::uint64_t sum = 0;
    for (const SuitePass::Link& each : server_.links) {
      sum += each.requests;
      if (draws_.chance(each.requests, sum)) caller_ = each.caller;
    }
  }

  Fault& add(FaultKind kind, std::uint8_t form, std::vector<std::uint32_t> subjects,
             Duration lasting) {
    Moment moment{.name = std::string(steps::request), .nth = nth_};
    moment.of = scene_.hosts[server_.host];
    return plan_.emplace_back(Fault{.kind = kind,
                                    .form = form,
                                    .at = scene_.earliest,
                                    .moment = std::move(moment),
                                    .lasting = std::min(lasting, scene_.duration - scene_.earliest),
                                    .subjects = std::move(subjects)});
  }

  void hang_up(HostId from, HostId to) {
    const bool resets = happens(paced.resets, draws_);
    add(FaultKind::hup, resets ? HupForm::reset_before : HupForm::end_before, {from, to},
        paced.waits_for_message);
  }

  void cut_reply() {
    const bool resets = happens(paced.resets, draws_);
    add(FaultKind::hup, resets ? HupForm::reset_inside : HupForm::end_inside,
        {server_.host, caller_}, paced.waits_for_message)
        .pick = draws_.below(tuning::connections.picks);
  }

  void hold(std::uint8_t form, HostId from, HostId to, tuning::Times length) {
    add(FaultKind::hold, form, {from, to}, draw_time(length));
  }

  // An outage that lasts for a number of tries. One that lasts for a time would fail all remaining
  // cases of a fast suite.
  void fail_retries() {
    for (std::uint64_t left = tuning::one_of(paced.failed_tries, draws_); left > 0; --left)
      add(FaultKind::hup, HupForm::reset_before, {caller_, server_.host}, paced.waits_for_retries);
  }

  // Stops the server, or the node that has called it. Returns false if neither may be stopped.
  bool stop(Duration lasting) {
    std::vector<ProcessId> nodes;
    for (ProcessId node = 0; node < scene_.processes.size(); ++node) {
      const HostId host = scene_.host_of[node];
      if ((host == server_.host || host == caller_) &&
          std::ranges::count(scene_.not_durable, node) == 0)
        nodes.push_back(node);
    }
    if (!nodes.empty()) add(FaultKind::stop, 0, {nodes[draws_.below(nodes.size())]}, lasting);
    return !nodes.empty();
  }

  Duration draw_time(tuning::Times range) {
    return std::chrono::ceil<std::chrono::milliseconds>(
        draw_magnitude(range.shortest, range.longest, draws_));
  }

  const PacedServer& server_;
  const FaultScene& scene_;
  Draws& draws_;
  FaultPlan& plan_;
  std::uint64_t nth_ = 0;
  HostId caller_ = 0;
};

// Most seeds have about one fault in each case. A runner that gives up at its first error would
// then never get far, so the others have few. Without `results`, the number of cases is a guess.
std::uint64_t draw_faults_per_pass(std::uint64_t seed, const SuitePass& pass) {
  if (SuiteSeed::of(seed).number % paced.sparse_one_in == paced.sparse_one_in - 1)
    return paced.sparse_faults;
  if (!pass.cases.empty()) return std::min<std::uint64_t>(pass.cases.size(), paced.faults_max);
  std::uint64_t requests = 0;
  for (const SuitePass::Link& each : pass.links) requests += each.requests;
  const std::uint64_t most = std::min(requests / paced.requests_per_case_min, paced.faults_max);
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(most));
  return std::uint64_t{1} << Random(seed).stream("paced cases").below(doublings);
}

}  // namespace

bool Pacing::is_possible(const FaultSet& kinds, const FaultProfile& profile,
                         const SystemTraits& traits) {
  return traits.pass != nullptr && profile.at_steps &&
         (can_be_paced(FaultKind::hup, kinds, profile) ||
          can_be_paced(FaultKind::hold, kinds, profile) ||
          (can_be_paced(FaultKind::stop, kinds, profile) && traits.has_restartable_node));
}

bool Pacing::can_sweep(const FaultSet& kinds, const FaultProfile& profile,
                       const SystemTraits& traits) {
  return is_possible(kinds, profile, traits) && can_be_paced(FaultKind::hup, kinds, profile) &&
         profile.count_max != 0U && profile.of(FaultKind::hup).count_max != 0U &&
         !traits.pass->sweeps.empty();
}

LinkOptions Pacing::link() noexcept {
  return LatencyModel{LatencyModel::Shape::uniform, detail::paced_latency - paced.jitter / 2,
                      paced.jitter};
}

Pacing::Pacing(std::uint64_t seed, const SystemTraits& traits) noexcept
    : pass_(traits.pass),
      faults_per_pass_(draw_faults_per_pass(seed, *pass_)),
      passes_(static_cast<std::uint32_t>(std::clamp<std::uint64_t>(
          std::min(static_cast<std::uint64_t>(paced.calm_phase / (pass_->time + paced.rest)),
                   paced.faults_max / faults_per_pass_),
          1, paced.passes_max))) {}

std::uint32_t Pacing::passes_max() const noexcept {
  return std::max(passes_, pass_->affordable_passes);
}

Duration Pacing::longest_phase(const SuitePass& pass, std::uint32_t passes) noexcept {
  std::uint64_t faults = pass.cases.size();
  if (faults == 0) {
    for (const SuitePass::Link& each : pass.links) faults += each.requests;
  }
  const auto waits =
      static_cast<std::int64_t>(std::clamp(faults, paced.sparse_faults, paced.faults_max)) *
      paced.time_per_fault;
  const Duration phase = passes * (paced.slowdown_max * pass.time + waits);
  return std::chrono::ceil<std::chrono::minutes>(std::min(phase, paced.phase_max)) +
         paced.phase_margin;
}

FaultPlan Pacing::faults(const FaultScene& scene, const FaultSet& kinds,
                         const FaultProfile& profile, Draws draws) const {
  const auto is_allowed = [&](FaultKind kind) { return can_be_paced(kind, kinds, profile); };
  std::vector<PacedServer> servers = servers_of(*pass_, scene);
  if (happens(paced.only_dependencies, draws)) keep_dependencies(servers);
  FaultPlan plan;
  for (const PacedServer& server : servers) {
    ServerFaults faults(server, scene, draws, plan);
    // Retries add requests, and failed cases leave some out.
    const std::uint64_t end = server.requests * passes_ * paced.requests_percent_max / 100;
    const std::uint64_t share = server.requests * servers.size();
    const std::uint64_t gap = std::max(share / faults_per_pass_, paced.gap_min);
    const auto next_gap = [&] {
      return 1 + draws.below(2 * gap * tuning::one_of(paced.gap_percents, draws) / 100);
    };
    for (std::uint64_t nth = 1 + draws.below(gap); nth <= end; nth += next_gap())
      faults.add_small_fault(nth);
    // These fail many cases in a row, so they are counted by the pass.
    const bool are_alone = !is_allowed(FaultKind::hup) && !is_allowed(FaultKind::hold);
    const std::uint64_t longest_gap = share * (are_alone ? 1 : paced.passes_between_outages_max);
    for (std::uint64_t nth = 0; (nth += 1 + draws.below(longest_gap)) <= end;) {
      if (happens(paced.restarts, draws) || are_alone) {
        faults.add_restart(nth);
      } else {
        faults.add_outage(nth, paced.short_outage, is_allowed(FaultKind::stop));
      }
    }
  }
  // A long outage can use up all remaining passes, so it comes in about the last one.
  if (!servers.empty() && (passes_ > 1 || happens(paced.only_pass_has_outage, draws))) {
    const PacedServer& server = servers[draws.below(servers.size())];
    const std::uint64_t before = server.requests * (passes_ - 1) * paced.requests_percent / 100;
    ServerFaults(server, scene, draws, plan)
        .add_outage(before + 1 + draws.below(server.requests), paced.long_outage,
                    is_allowed(FaultKind::stop));
  }
  std::erase_if(plan, [&](const Fault& each) {
    return !is_allowed(each.kind) || !complaint_about(each, scene).empty();
  });
  // A limit keeps the first faults of equal times, which must not be those of the first cases.
  plan = stably_sorted(std::move(plan), [](const Fault& each) { return mix64(each.moment->nth); });
  limit_counts(plan, profile, {});
  return stably_sorted(std::move(plan), [](const Fault& each) { return each.moment->nth; });
}

}  // namespace piccolo
