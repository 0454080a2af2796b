#include "outage_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/busy_thread.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr Duration pause_of_suite = std::chrono::minutes(1);
constexpr std::size_t failures_in_row_min = 3;

// Cases that fail at once take no virtual time, so only their readings of the clock come between
// them. Nobody knows how many a runner makes, or at which one a circuit breaker opens. So the suite
// pauses after the 1st, 3rd, 9th and so on, and after the next one, in case that was between two
// cases.
Duration pause_after(std::uint64_t reading) noexcept {
  constexpr std::uint64_t growth = 3;
  constexpr std::uint64_t readings_max = 2500;
  for (std::uint64_t each = 1; each <= std::min(reading, readings_max); each *= growth) {
    if (reading == each || reading == each + 1) return pause_of_suite;
  }
  return Duration(0);
}

std::string pattern_of(const FailedCase& failed) {
  return message_pattern(sim::without_secrets(failed.message));
}

bool is_lasting(const BegunFault& fault) noexcept {
  return fault.kind != FaultKind::hup && fault.until > fault.from;
}

// Idle servers use CPU time during the pauses. A run that can only cause a warning must not take
// its seed to the time limit, so it ends when the campaign asks why that seed takes so long.
class PauseLimit final : public Observer {
 public:
  explicit PauseLimit(sim::Simulation& simulation) : simulation_(simulation) {
    simulation.world().add_observer(*this);
  }

 private:
  void settled() override {
    const os::BusyThread* const busy = os::BusyThread::of_worker;
    if (busy != nullptr && busy->is_wanted && !simulation_.world().failure())
      simulation_.timed_out("the pauses end", "they have taken half of the seed's time limit");
  }

  sim::Simulation& simulation_;
};

}  // namespace

OutageWatch::OutageWatch(sim::Simulation& simulation, const HealthFacts& facts)
    : simulation_(simulation), facts_(facts), outage_(simulation.facts().outage) {
  if (outage_ == nullptr || outage_->stage != Outage::Stage::pause || !outage_->suspicion) return;
  const Outage::Suspicion& suspicion = *outage_->suspicion;
  if (!suspicion.is_promised) simulation.keep<PauseLimit>(simulation);
  const auto client =
      std::ranges::find(facts.processes.clients, suspicion.suite, &RunProcesses::Client::run);
  client->steering->after_reading = [&simulation, from = suspicion.from,
                                     readings = std::uint64_t{0}]() mutable {
    World& world = simulation.world();
    if (simulation.is_setting_up() || world.now() < from) return Duration(0);
    if (readings == 0)
      world.at(world.now(), [&simulation] { simulation.facts().pause_faults(Outage::time_max); });
    return pause_after(++readings);
  };
}

void OutageWatch::pass_ended(const Pass& pass) {
  if (outage_ == nullptr) return;
  if (!outage_->suspicion) return suspect(pass);
  const Outage::Suspicion& suspicion = *outage_->suspicion;
  if (suspicion.suite != pass.client.run || suspicion.pass != pass.number) return;
  const std::string invariant = simulation_.world().process_name(pass.client.run) + " reconnects";
  if (outage_->stage == Outage::Stage::pause) {
    outage_->is_confirmed = still_fails(pass, suspicion);
    simulation_.timed_out(invariant, "this run is not needed any further");
  } else if (outage_->stage == Outage::Stage::confirmed) {
    simulation_.facts().subjects[invariant] = pass.client.run;
    simulation_.group_by_name(invariant);
    simulation_.violated_since(suspicion.from, invariant, suspicion.detail);
  }
}

// A later case must fail in the same way although a whole pause has passed within an earlier one.
bool OutageWatch::still_fails(const Pass& pass, const Outage::Suspicion& suspicion) {
  bool has_paused = false;
  bool has_failed_after = false;
  for (const Outage::Suspicion::Case& suspected : suspicion.cases) {
    const auto again = std::ranges::find(pass.cases, suspected.key, &Case::key);
    if (again == pass.cases.end() || again->outage == nullptr) return false;
    has_failed_after |= has_paused && pattern_of(*again->outage) == suspected.pattern;
    has_paused |= again->time >= pause_of_suite - std::chrono::seconds(1);
  }
  return has_failed_after && !pass.is_waiting;
}

bool OutageWatch::is_during_fault(const Pass& pass, const Case& each) const {
  return std::ranges::any_of(facts_.faults, [&](const BegunFault& fault) {
    return is_lasting(fault) && fault.until >= pass.began && fault.from <= each.span.until &&
           fault.until >= each.span.from && first_effect_of(fault);
  });
}

// Of those of the pass that had an effect until that time.
std::optional<TimePoint> OutageWatch::end_of_faults(const Pass& pass, TimePoint before) const {
  std::optional<TimePoint> end;
  for (const BegunFault& fault : facts_.faults) {
    const std::optional<TimePoint> effect = first_effect_of(fault);
    if (!effect || *effect > before) continue;
    const TimePoint until = is_lasting(fault) ? fault.until : *effect;
    if (until >= pass.began) end = std::max(end.value_or(until), until);
  }
  return end;
}

// The spans are estimates, so a row must also have more failures than its faults can explain.
void OutageWatch::suspect(const Pass& pass) {
  const auto has_failed = [](const Case& each) { return each.outage != nullptr; };
  const auto is_untouched = [&](const Case& each) {
    return !each.is_disturbed && !is_during_fault(pass, each);
  };
  // If a later case works, the client has recovered, for example when its pool was used up.
  const auto works = [](const Case& each) { return each.outage == nullptr && each.has_traffic; };
  std::span<const Case> longest;
  for (auto first = std::find_if(pass.cases.rbegin(), pass.cases.rend(), works).base();
       first != pass.cases.end();) {
    first = std::find_if(first, pass.cases.end(), has_failed);
    const auto end = std::find_if_not(first, pass.cases.end(), has_failed);
    if (first == end) break;
    const auto faults = std::ranges::upper_bound(pass.disturbances, std::prev(end)->span.until) -
                        std::ranges::lower_bound(pass.disturbances, first->span.from);
    const bool has_surplus = end - first - faults >= std::ptrdiff_t{failures_in_row_min} - 1;
    while (has_surplus && first != end) {
      const auto from = std::find_if(first, end, is_untouched);
      first = std::find_if_not(from, end, is_untouched);
      if (first - from > std::ssize(longest)) longest = {from, first};
    }
    first = end;
  }
  if (longest.size() < failures_in_row_min) return;
  const std::optional<TimePoint> from = end_of_faults(pass, longest.back().span.until);
  if (!from) return;
  Outage::Suspicion& made = outage_->suspicion.emplace(
      Outage::Suspicion{pass.client.run, pass.number, *from, pass.client.keys->reconnects});
  for (const Case& each : longest) made.cases.push_back({each.key, pattern_of(*each.outage)});
  const FailedCase& example = *longest.back().outage;
  made.detail =
      one_line(fmt::format("{} cases in a row failed after a fault had ended, and did so again "
                           "when the suite was paused "
                           "for a minute, such as `{}`: {}",
                           longest.size(), example.name, sim::cut_line(example.message, 200)));
  made.warning = {.text = fmt::format("{} never recovers: {}; if its client must reconnect, set "
                                      "`reconnects = true`, which fails the seed",
                                      pass.client.section, made.detail),
                  .runs = 1,
                  .seed = simulation_.world().seed(),
                  .pattern = pass.client.section + " never recovers"};
}

}  // namespace piccolo::programs
