#include "search/shrink/nearby.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "faults/trusted_nodes.hpp"
#include "piccolo/core/random.hpp"
#include "run/run_preemptions.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/preemption_cases.hpp"
#include "search/shrink/rounding.hpp"

namespace piccolo::sim {
namespace {

// How far a run is from that of the file. Consecutive runs take these in turn.
enum class Distance : std::uint8_t { other_seed, near, far, repeated };

// Each power of two is equally likely.
Duration any_magnitude(Draws& draws, Duration low, Duration high) {
  if (high <= low) return high;
  const auto bits = [](Duration time) {
    return static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(time.count())));
  };
  const Duration top(std::int64_t{1} << draws.between(bits(low), bits(high)));
  return draws.between(std::max(low, top / 2), std::min(high, top));
}

Duration percent_of(Duration time, std::uint64_t percent) {
  return time / 100 * static_cast<std::int64_t>(percent);
}

// "log: became leader", "sync: *.wal"
bool is_automatic_probe(const Moment& moment) { return moment.name.contains(": "); }

bool is_required_probe(const Fault& fault) {
  return fault.moment && fault.moment->is_probe && !fault.moment->name.empty() &&
         !is_automatic_probe(*fault.moment);
}

bool is_preemption(const Fault& fault) { return fault.kind == FaultKind::preempt; }

std::string_view without_number(std::string_view name) {
  return name.substr(0, name.find_last_not_of("0123456789") + 1);
}

// Exchanges n1, n2 and n3, or the hosts of any other group: another one may be the leader now.
std::vector<std::uint32_t> rotated_within_groups(const std::vector<std::string>& names,
                                                 std::uint64_t by) {
  std::vector<std::uint32_t> ids(names.size());
  for (std::uint32_t id = 0; id < names.size(); ++id) {
    std::vector<std::uint32_t> group;
    for (std::uint32_t other = 0; other < names.size(); ++other) {
      if (without_number(names[other]) == without_number(names[id])) group.push_back(other);
    }
    const auto position = static_cast<std::size_t>(std::ranges::find(group, id) - group.begin());
    ids[id] = group[(position + by) % group.size()];
  }
  return ids;
}

class Variation {
 public:
  Variation(FailingCase own, const Repro& repro, std::string_view part, std::uint64_t number)
      : case_(std::move(own)),
        repro_(repro),
        distance_(static_cast<Distance>((number - 1) % 4)),
        draws_(Random(repro.seed).stream(part, number).next()) {}

  FailingCase with_other_schedule(std::uint64_t jitter_percent_max, bool is_race) && {
    vary_schedule(jitter_percent_max, is_race);
    return std::move(case_);
  }

  FailingCase with_other_faults(bool is_race) && {
    FaultPlan preemptions;
    for (const Fault& each : case_.plan) {
      if (is_preemption(each)) preemptions.push_back(each);
    }
    std::erase_if(case_.plan, is_preemption);
    for (Fault& each : case_.plan) vary_loss(each);
    if (distance_ != Distance::other_seed && !(is_race && case_.plan.empty())) vary_faults();
    case_.plan.insert(case_.plan.end(), preemptions.begin(), preemptions.end());
    return std::move(case_);
  }

 private:
  // A listed preemption names an address, which a new build moves.
  void vary_schedule(std::uint64_t jitter_percent_max, bool is_race) {
    Scenario& scenario = case_.scenario;
    if (is_race && (distance_ != Distance::other_seed || draws_.chance(1, 2))) {
      std::erase_if(case_.plan, is_preemption);
      scenario.profile.of(FaultKind::preempt).count_max.reset();
      limit_random_preemptions(scenario, true);
    }
    if (draws_.chance(1, 2)) scenario.order.reset();
    if (distance_ == Distance::other_seed || draws_.chance(1, 2)) return;
    if (scenario.link && scenario.link->latency.spread.count() == 0) {
      LatencyModel& latency = scenario.link->latency;
      latency.shape = LatencyModel::Shape::uniform;
      latency.spread = percent_of(latency.base, draws_.between(10, jitter_percent_max));
    }
  }

  void vary_loss(Fault& fault) {
    using Form = PowerLossForm;
    if (fault.kind != FaultKind::power_loss || fault.form == Form::undoing_nothing) return;
    if (draws_.chance(1, 2)) fault.files.clear();  // the file can have another name now
    if (!has_value(fault, "{undo}") && draws_.chance(1, 2)) return;
    constexpr std::array<std::uint8_t, 4> forms{Form::undoing_any, Form::undoing_any,
                                                Form::undoing_all, Form::undoing_pages};
    const std::uint8_t whole = forms[draws_.below(forms.size())];
    fault.form = Form::tears(fault.form) ? std::uint8_t{Form::tearing_any} : whole;
    fault.pick = 0;
  }

  void vary_faults() {
    using std::chrono::seconds;
    if (case_.scenario.passes > 0) return vary_requests();
    const FaultPlan own = std::exchange(case_.plan, {});
    const Duration duration = case_.scene.duration;
    std::size_t rounds = distance_ == Distance::repeated ? 3 : 1;
    if (repro_.faults_max > 0 && !own.empty())
      rounds = std::clamp<std::size_t>(repro_.faults_max / own.size(), 1, rounds);
    FaultPlan varied;
    Duration end{0};
    for (std::size_t round = 0; round < rounds; ++round) {
      const Duration start = end + next_offset(duration);
      const std::uint64_t pace = distance_ == Distance::near ? 100 : draws_.between(60, 200);
      const std::uint64_t rotation = draws_.chance(1, 2) ? 0 : draws_.below(60);
      end = start + percent_of(duration, pace);
      for (Fault fault : own) {
        fault.at = start + percent_of(fault.at, pace);
        fault.lasting = percent_of(fault.lasting, pace);
        vary_fault(fault, rotation);
        end = std::max(end, fault.at + fault.lasting);
        varied.push_back(std::move(fault));
      }
    }
    case_.scenario.duration = case_.scene.duration = rounded_up(end, seconds(1));
    for (Fault& fault : varied) add_if_valid(std::move(fault));
  }

  // The faults of a paced run must stay in their test case, which a fix can move a little.
  void vary_requests() {
    constexpr std::uint64_t near_reach = 2;
    constexpr std::uint64_t far_reach = 12;
    const std::uint64_t reach = distance_ == Distance::near ? near_reach : far_reach;
    const std::uint64_t shift = draws_.between(0, 2 * reach);
    for (Fault& each : case_.plan) {
      if (each.moment) each.moment->nth = std::max(each.moment->nth + shift, reach + 1) - reach;
    }
    // Shrinking has left the shortest phase that works.
    case_.scenario.duration = case_.scene.duration += std::chrono::seconds(1);
  }

  Duration next_offset(Duration duration) {
    using namespace std::chrono_literals;
    if (distance_ == Distance::near)
      return draws_.chance(1, 4) ? 0s : any_magnitude(draws_, 20us, 300ms);
    return draws_.between(Duration(0), std::clamp<Duration>(duration, 1s, 3s));
  }

  void vary_fault(Fault& fault, std::uint64_t rotation) {
    using namespace std::chrono_literals;
    const bool is_far = distance_ != Distance::near;
    const Duration jitter = any_magnitude(draws_, 10us, std::max<Duration>(fault.at / 8, 2ms));
    if (draws_.chance(1, 2)) fault.at += draws_.chance(1, 2) ? jitter : -std::min(jitter, fault.at);
    if (has_value(fault, "{for}")) {
      // Shrinking has left the shortest time that works, which has no margin.
      const Duration own = fault.lasting;
      const Duration most = is_far ? std::max<Duration>(3 * own, 500ms) : 2 * own;
      if (draws_.chance(2, 3)) fault.lasting = any_magnitude(draws_, own * 3 / 4 + 1ns, most);
      if (repro_.lasts_max.count() > 0) fault.lasting = std::min(fault.lasting, repro_.lasts_max);
      fault.lasting = std::max<Duration>(fault.lasting, 1us);
    }
    if (has_value(fault, "{pick}") && draws_.chance(1, 2)) fault.pick = draws_.below(64);
    if (has_value(fault, "{nth}") && draws_.chance(1, 2))
      fault.amount = static_cast<std::int64_t>(
          draws_.between(1, 2 * static_cast<std::uint64_t>(fault.amount) + 2));
    if (is_far && fault.kind != FaultKind::power_loss && draws_.chance(1, 4)) fault.files.clear();
    vary_moment(fault);
    if (is_far && case_.broken.empty()) exchange_subjects(fault, rotation);
  }

  void vary_moment(Fault& fault) {
    using namespace std::chrono_literals;
    const bool ends_process = fault.kind == FaultKind::crash || fault.kind == FaultKind::power_loss;
    // Otherwise, a time only hits the first of several requests that follow each other closely.
    const std::uint64_t more_steps = distance_ == Distance::near ? 2 : 6;
    if (!fault.moment && fault.kind == FaultKind::hup && draws_.chance(1, 2)) {
      fault.moment = {.name = std::string(steps::request), .of = "anyone"};
      fault.moment->nth = draws_.between(1, 1 + more_steps);
    } else if (!fault.moment) {
      if (!ends_process || draws_.chance(1, 2)) return;
      fault.moment.emplace();  // any step that the program has made
      if (draws_.chance(1, 2)) fault.moment->name = steps::acknowledgement;
    } else if (!is_required_probe(fault) && draws_.chance(1, 3)) {
      // The step may no longer exist, also because of a fix.
      fault.moment.reset();
      return vary_moment(fault);
    } else if (draws_.chance(1, 2)) {
      fault.moment->nth = draws_.between(1, fault.moment->nth + more_steps);
    }
    Duration& after = fault.moment->after;
    if (draws_.chance(1, 3))
      after = any_magnitude(draws_, 10us, std::max<Duration>(2 * after, 4ms));
  }

  void exchange_subjects(Fault& fault, std::uint64_t rotation) const {
    const FaultScene& scene = case_.scene;
    const std::vector<std::uint32_t> ids =
        rotated_within_groups(names_processes(fault) ? scene.processes : scene.hosts, rotation);
    Fault moved = fault;
    for (std::uint32_t& subject : moved.subjects) {
      if (subject < ids.size()) subject = ids[subject];
    }
    if (stops_not_durable(moved, scene) && !stops_not_durable(fault, scene)) return;
    fault = std::move(moved);
    if (!fault.moment) return;
    const auto stepper = std::ranges::find(scene.processes, fault.moment->of);
    if (stepper == scene.processes.end()) return;
    const auto index = static_cast<std::size_t>(stepper - scene.processes.begin());
    fault.moment->of = scene.processes[rotated_within_groups(scene.processes, rotation)[index]];
  }

  void add_if_valid(Fault fault) {
    const auto contradicts = [&](const Fault& other) {
      return contradict(other, fault, case_.scene);
    };
    if (complaint_about(fault, case_.scene).empty() &&
        std::ranges::none_of(case_.plan, contradicts))
      case_.plan.push_back(std::move(fault));
  }

  FailingCase case_;
  const Repro& repro_;
  const Distance distance_;
  Draws draws_;
};

// Clients take a while to start, which most runs can share, too.
constexpr Duration clients_started = std::chrono::milliseconds(250);

void postpone(FailingCase& of, Duration delay) {
  for (Fault& each : of.plan) each.at += delay;
  of.scenario.duration = of.scene.duration =
      rounded_up(of.scene.duration + delay, std::chrono::seconds(1));
}

std::uint64_t setup_of(std::uint64_t number) noexcept {
  return 1 + (number - 1) % NearbyRuns::setups_max;
}

}  // namespace

NearbyRuns::NearbyRuns(const WorldDescription& world, const Scenario& scenario)
    : scenario_(scenario),
      repro_(scenario.repro.value_or(Repro())),
      own_(case_of(world, scenario, repro_.seed, true)),
      is_race_(std::ranges::any_of(own_.plan, is_preemption) ||
               (policy_of(world).runs_programs() && has_random_preemptions(scenario))),
      jitter_percent_max_(policy_of(world).nearby_jitter_percent_max) {}

bool NearbyRuns::can_share_setups() const {
  return scenario_.listed && !own_.plan.empty() && !is_race_;
}

std::vector<Duration> NearbyRuns::checkpoints(const Scenario& run) {
  if (!run.branches.empty() && run.branches.front().at.count() == 0) return {Duration(0)};
  return {Duration(0), clients_started};
}

Scenario NearbyRuns::run(std::uint64_t number) const {
  Scenario varied = scenario_;  // with random faults, another seed is all that it takes
  Duration branch_at{0};
  if (scenario_.listed) {
    FailingCase next = Variation(own_, repro_, "nearby schedule", setup_of(number))
                           .with_other_schedule(jitter_percent_max_, is_race_);
    next = Variation(std::move(next), repro_, "nearby", number).with_other_faults(is_race_);
    if (std::ranges::all_of(next.plan,
                            [](const Fault& each) { return each.at >= clients_started; }))
      branch_at = clients_started;
    varied = next.whole();
  }
  varied.branches.clear();
  if (number > setups_max) varied.branches.push_back({branch_at, repro_.seed + number});
  varied.repro = repro_;
  varied.repro->seed = nearby_seed(repro_.seed, number);
  varied.repro->trace_hash.reset();
  varied.repro->digests.clear();
  return varied;
}

bool NearbyRuns::is_only_race() const {
  return is_race_ && std::ranges::all_of(own_.plan, is_preemption);
}

std::vector<std::string> NearbyRuns::required_probes() const {
  std::vector<std::string> probes;
  for (const Fault& each : own_.plan) {
    if (scenario_.listed && each.moment && is_required_probe(each))
      probes.push_back(each.moment->name);
  }
  return probes;
}

FailingCases nearby_with_fewer_kinds(const FailingCase& from, const Repro& limits,
                                     Duration delay_max, std::uint64_t count) {
  std::set<FaultKind> kinds;
  for (const Fault& each : from.plan) kinds.insert(each.kind);
  for (const Fault& each : from.network) kinds.insert(each.kind);
  if (kinds.size() < 2) return {};
  // A listed preemption only fits its own run.
  if (kinds.contains(FaultKind::preempt)) kinds = {FaultKind::preempt};
  FailingCases cases;
  Draws draws = Random(limits.seed).stream("later faults");
  for (std::uint64_t number = 1; number <= count / kinds.size(); ++number) {
    for (const FaultKind kind : kinds) {
      FailingCase fewer = from;
      for (FaultPlan* const plan : {&fewer.plan, &fewer.network})
        std::erase_if(*plan, [kind](const Fault& each) { return each.kind == kind; });
      if (fewer.plan.empty()) continue;
      fewer = Variation(std::move(fewer), limits, "fewer kinds", number).with_other_faults(false);
      if (draws.chance(1, 2)) postpone(fewer, draws.between(Duration(0), delay_max));
      if (fewer.size().faults <= from.size().faults) cases.push_back(std::move(fewer));
    }
  }
  return cases;
}

// A system can be correct within the limits of its campaign, and fail beyond them.
void keep_limits(const Scenario& campaign, Repro& repro) {
  if (campaign.repro) {
    repro.faults_max = campaign.repro->faults_max;
    repro.lasts_max = campaign.repro->lasts_max;
    return;
  }
  const FaultProfile& profile = campaign.profile;
  repro.faults_max = profile.count_max.value_or(0);
  for (const ListedFault& each : campaign.listed.value_or(std::vector<ListedFault>())) {
    if (fault_kind_of(each.line) != FaultKind::preempt) ++repro.faults_max;
  }
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const KindProfile& of_kind = profile.of(kind);
    if (kind == FaultKind::preempt || !campaign.faults.has(kind)) continue;
    if (const std::uint32_t most = of_kind.count_max.value_or(0); most > 0)
      repro.faults_max = repro.faults_max == 0 ? most : std::min(repro.faults_max, most);
    repro.lasts_max = std::max(repro.lasts_max, of_kind.longest);
  }
}

std::uint64_t nearby_seed(std::uint64_t seed, std::uint64_t number) noexcept {
  return seed + setup_of(number);
}

}  // namespace piccolo::sim
