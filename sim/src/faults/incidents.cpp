#include "faults/incidents.hpp"

#include <algorithm>
#include <string>

#include "faults/fault_strength.hpp"
#include "faults/rules.hpp"
#include "faults/steps.hpp"
#include "faults/subjects.hpp"
#include "faults/tuning.hpp"

namespace piccolo {
namespace {

using tuning::Blow;
using tuning::one_of;

Duration round_of(const FaultScene& scene) noexcept {
  return std::clamp(scene.duration - scene.earliest, tuning::rounds.shortest,
                    tuning::rounds.longest);
}

// Whether themes pause clients and step their clocks. In a C++ world, they never do.
bool can_disturb_clients(const FaultScene& scene) noexcept {
  return scene.runs_programs && scene.clients > 0;
}

}  // namespace

Duration guessed_tempo(const FaultScene& scene, Magnitude tempo) noexcept {
  const auto [least, most] = tuning::rounds.tempo;
  return tempo.between(round_of(scene) / least, round_of(scene) / most);
}

Duration end_of_first_outage(const FaultScene& scene) noexcept {
  return scene.earliest + round_of(scene) / tuning::failovers.first_ends_divisor;
}

Incidents::Incidents(const FaultScene& scene, Magnitude tempo, LongOutage outage,
                     const FaultSet& enabled, Draws draws)
    : scene_(scene),
      outage_(outage),
      enabled_(enabled),
      draws_(draws),
      round_(round_of(scene)),
      tempo_(guessed_tempo(scene, tempo)),
      now_(scene.earliest) {}

// ---- themes ----

void Incidents::failovers() {
  const auto& tuned = tuning::failovers;
  const Duration end = end_of_first_outage(scene_);
  now_ += draws_.between(round_ / tuned.first_begins.least, round_ / tuned.first_begins.most);
  if (happens(tuned.first_isolates)) {
    add(FaultKind::partition, {leader()}, end - now_).form = PartitionForm::isolate;
  } else {
    const std::uint32_t subject = leader();
    add(happens(tuned.first_pauses) ? FaultKind::pause : FaultKind::crash, {subject}, end - now_);
  }
  if (scene_.failover.count() > 0)
    tempo_ = std::max(scene_.failover, round_ / tuned.fastest_tempo_divisor);
  const bool is_hasty = happens(tuned.is_hasty);
  const tuning::Chance strikes{draws_.below(tuned.strike_levels), tuned.strike_levels};
  for (now_ = end + tempos(tuned.first_gap); now_ < scene_.duration;) {
    const Duration lasting =
        tempos(happens(tuned.has_odd_length) ? tuned.odd_length : tuned.length);
    if (happens(tuned.follower_lags)) {
      const Duration lag = tempos(tuned.lag);
      cut_off(draw_host(scene_, draws_), lag);
      now_ += tempos(tuned.lag_lead);
    }
    depose_leader(lasting);
    if (happens(strikes)) strike_at_rare_step();
    now_ += is_hasty ? tempos(tuned.hasty_period) : lasting + tempos(tuned.gap);
  }
}

void Incidents::broken_connections() {
  tempo_ /= tuning::connections.tempo_divisor;
  repeat(&Incidents::break_connection, tuning::connections.period);
  if (!gets_unhealed_faults(scene_) || !happens(tuning::connections.loses_some)) return;
  now_ = draws_.between(scene_.earliest, scene_.duration);
  lose_connections();
}

void Incidents::dead_connections() {
  for (const auto& [from, to] : scene_.used_links) {
    now_ = draws_.between(scene_.earliest, (scene_.earliest + scene_.duration) / 2);
    if (from >= scene_.node_hosts()) add(FaultKind::dead_flow, {from, to}, Duration(0));
  }
}

void Incidents::deployments() { repeat(&Incidents::stop_node, tuning::deployments.period); }

void Incidents::long_outage() {
  auto kinds = tuning::long_outages.kinds;
  const bool stalls_disks = scene_.runs_programs && !scene_.used_files.empty();
  for (auto& [kind, weight] : kinds) {
    if (!enabled_.has(kind) || (kind == FaultKind::slow_disk && !stalls_disks)) weight = 0;
  }
  const FaultKind kind = one_of(kinds, draws_);
  keep_away(kind, happens(tuning::long_outages.is_of_leader));
}

void Incidents::long_restart() { keep_away(FaultKind::crash, scene_.used_links.empty()); }

void Incidents::long_disk_stall() { keep_away(FaultKind::slow_disk, true); }

void Incidents::paused_client() {
  now_ += tempos(tuning::rounds.first_incident);
  if (can_disturb_clients(scene_))
    add(FaultKind::pause, {any_client}, tuning::first_round.client_pause);
}

void Incidents::restarts() { repeat(&Incidents::strike_at_rare_step, tuning::restarts.period); }

void Incidents::clocks() { repeat(&Incidents::step_clock, tuning::clocks.period); }

void Incidents::mixed() {
  using enum tuning::Incident;
  const auto& tuned = tuning::mixed;
  const auto rounds = static_cast<std::uint64_t>((scene_.duration - scene_.earliest) / round_);
  const std::uint64_t per_round = draws_.between(tuned.per_round_min, tuned.per_round_max);
  for (std::uint64_t left = std::max<std::uint64_t>(rounds, 1) * per_round; left > 0; --left) {
    now_ = draws_.between(scene_.earliest, scene_.duration);
    const tuning::Incident which = one_of(tuned.incidents, draws_);
    if (which == depose || which == depose_and_strike) depose_leader(tempos(tuned.leader_outage));
    if (which == strike || which == depose_and_strike) strike_at_rare_step();
    if (which == disk) disk_trouble();
    if (which == power) blackout();
    if (which == stream) break_connection();
  }
}

// ---- incidents ----

void Incidents::depose_leader(Duration lasting) {
  const std::uint32_t subject = leader();
  const Blow blow = one_of(tuning::leaders.blows, draws_);
  if (blow == Blow::cut_off) return cut_off(subject, lasting);
  Fault& fault = blow == Blow::kill ? add_outage(subject) : add(FaultKind::pause, {subject}, {});
  fault.lasting = lasting;
  if (blow == Blow::kill && happens(tuning::leaders.dies_at_step)) fault.moment = at_exposed_step();
}

// Between a request and its reply, the caller cannot know what has happened.
void Incidents::break_connection() {
  if (scene_.hosts.size() < 2) return;
  const auto& tuned = tuning::connections;
  const auto [from, to] = link();
  const tuning::Break which = one_of(tuned.breaks, draws_);
  if (which == tuning::Break::inside_message) {
    Fault& fault = add(FaultKind::hup, {to, from}, tempos(tuned.cutting));
    if (happens(tuned.cuts_request)) std::swap(fault.subjects[0], fault.subjects[1]);
    fault.form = happens(tuned.resets_inside) ? HupForm::reset_inside : HupForm::end_inside;
    fault.pick = draws_.below(tuned.picks);
    return;
  }
  if (which == tuning::Break::between_messages) {
    Fault& fault = add(FaultKind::hup, {from, to}, Duration(0));
    fault.form = happens(tuned.resets_between) ? HupForm::reset_between : HupForm::end_between;
    fault.pick = draws_.below(tuned.picks);
  } else if (which == tuning::Break::kill) {
    const bool hits_caller = from < scene_.node_hosts() && happens(tuned.kills_caller);
    const Duration lasting = tempos(tuned.outage);
    add(FaultKind::crash, {process_on(hits_caller ? from : to)}, lasting);
  } else {  // the reply comes after the caller's timeout
    const Duration lasting = tempos(tuned.lateness);
    add(happens(tuned.holds_reply) ? FaultKind::hold : FaultKind::partition, {to, from}, lasting);
  }
  const bool at_request = happens(tuned.at_request);
  Moment moment = at_step(at_request ? steps::request : steps::reconnection, tuned.nth_max);
  moment.of = scene_.hosts[at_request ? to : from];
  faults_.back().moment = std::move(moment);
}

// These faults never heal. Only a client must notice them: a node without timeouts on its
// connections would fail every campaign. And only a host that nobody calls can surely move.
void Incidents::lose_connections() {
  if (scene_.hosts.size() < 2) return;
  const auto [from, to] = link();
  const auto is_called = [from](const auto& used) { return used.second == from; };
  if (from >= scene_.node_hosts()) {
    add(FaultKind::dead_flow, {from, to}, Duration(0));
  } else if (!scene_.used_links.empty() && std::ranges::none_of(scene_.used_links, is_called)) {
    add(FaultKind::new_address, {from}, tempos(tuning::connections.move));
  }
}

void Incidents::keep_away(FaultKind kind, bool is_leader) {
  now_ += draws_.between(Duration(0), std::min(tuning::long_outages.begins_within, round_ / 8));
  std::uint32_t subject = leader();
  if (!is_leader && scene_.hosts.size() > 1) {
    const HostId called = link().second;
    const bool hits_host = kind == FaultKind::partition || kind == FaultKind::slow_disk;
    subject = hits_host ? called : process_on(called);
  }
  Fault& fault = add(kind, {subject}, outage_.length_within(scene_.duration - now_));
  if (kind == FaultKind::partition) fault.form = PartitionForm::isolate;
  if (kind == FaultKind::slow_disk) fault.form = SlowDiskForm::stalled;
}

void Incidents::stop_node() {
  const auto& tuned = tuning::deployments;
  const std::uint32_t subject = happens(tuned.is_of_leader) ? leader() : any_node;
  const auto& limits = tuning::random_faults;
  Fault& fault =
      add(FaultKind::stop, {subject}, draw_magnitude(limits.down_min, limits.down_max, draws_));
  if (happens(tuned.at_request)) fault.moment = at_step(steps::request, tuning::moments.nth_max);
}

void Incidents::strike_at_rare_step() {
  const Blow blow = one_of(tuning::restarts.blows, draws_);
  if (blow == Blow::pause) add(FaultKind::pause, {any_node}, tempos(tuning::restarts.length));
  if (blow == Blow::cut_off) cut_off(any_node, tempos(tuning::restarts.length));
  Fault& fault = blow == Blow::kill ? add_outage(any_node) : faults_.back();
  fault.moment = Moment{.name = {}, .is_probe = happens(tuning::restarts.at_probe)};
  fault.moment->after = draw_delay(scene_, draws_);
  fault.moment->of = anyone_word;
  if (blow == Blow::kill && happens(tuning::outages.strikes_recovery))
    strike_recovery(Fault(fault));
}

void Incidents::strike_recovery(const Fault& restart) {
  Fault& fault = add_outage(any_node);
  fault.at = restart.at + restart.lasting - Duration(1);
  fault.moment = happens(tuning::outages.at_recovery_step)
                     ? at_step(steps::recovery, tuning::outages.recovery_nth_max)
                     : Moment{.name = std::string(start_step), .after = soon()};
}

// A pause is a step of all clocks, as the process sees it.
void Incidents::step_clock() {
  const auto& tuned = tuning::clocks;
  const bool is_client = can_disturb_clients(scene_) && happens(tuned.hits_client);
  const std::uint32_t subject = is_client ? any_client : leader();
  const Blow blow = is_client ? one_of(tuned.of_clients, draws_) : one_of(tuned.of_nodes, draws_);
  if (blow == Blow::pause) add(FaultKind::pause, {subject}, tempos(tuned.pause_length));
  if (blow == Blow::kill) add_outage(subject);
  if (blow != Blow::clock_step) return;
  Fault& fault = add(FaultKind::clock_step, {}, Duration(0));
  rules_of(fault.kind).draw(fault, scene_, draws_);
  fault.subjects = {subject};
}

// ---- their parts ----

Fault& Incidents::add(FaultKind kind, std::vector<std::uint32_t> subjects, Duration lasting) {
  Fault& fault = faults_.emplace_back();
  fault.kind = kind;
  fault.at = now_;
  fault.subjects = std::move(subjects);
  fault.lasting = lasting;
  return fault;
}

Fault& Incidents::add_outage(std::uint32_t subject) {
  // The id of a host is not that of a process.
  const bool is_crash = !is_id(subject) && happens(tuning::outages.is_crash);
  return add(is_crash ? FaultKind::crash : FaultKind::power_loss, {subject},
             draw_magnitude(tempo_ / tuning::outages.shortest_divisor, tempo_, draws_));
}

// A node that is cut off from its peers does most harm while clients still reach it.
void Incidents::cut_off(std::uint32_t subject, Duration lasting) {
  using enum tuning::Cut;
  const auto cut = scene_.node_hosts() < 2 ? from_all : one_of(tuning::outages.cuts, draws_);
  Fault& fault = add(FaultKind::partition, {subject, all_nodes}, lasting);
  fault.form = cut == from_peers ? PartitionForm::pair : PartitionForm::cut;
  if (cut == from_all) {
    fault.form = PartitionForm::isolate;
    fault.subjects = {subject};
  }
  if (cut == hold) fault.kind = FaultKind::hold;  // its messages arrive when they are out of date
  if ((cut == one_way || cut == hold) && happens(tuning::outages.cuts_incoming))
    std::swap(fault.subjects[0], fault.subjects[1]);
}

std::uint32_t Incidents::leader() {
  if (scene_.roles.empty()) return happens(tuning::leaders.is_busiest) ? busiest_node : any_node;
  return first_role + static_cast<std::uint32_t>(draws_.below(scene_.roles.size()));
}

// The caller, and the host of a node that it calls.
std::pair<HostId, HostId> Incidents::link() {
  auto [from, to] = draw_used_link(scene_, draws_);
  if (to >= scene_.node_hosts()) std::swap(from, to);
  return {from, to};
}

std::uint32_t Incidents::process_on(HostId host) {
  std::vector<std::uint32_t> processes;
  for (ProcessId process = 0; process < scene_.processes.size(); ++process) {
    if (scene_.host_of[process] == host) processes.push_back(process);
  }
  return processes.empty() ? any_node : processes[draws_.below(processes.size())];
}

Moment Incidents::at_step(std::string_view name, std::uint64_t nth_max) {
  // It would never come in a system that has worked without files.
  const bool needs_files = name == steps::unsynced_send || name == steps::unsynced_acknowledgement;
  if (needs_files && !scene_.used_links.empty() && scene_.used_files.empty()) name = steps::reply;
  return {.name = std::string(name),
          .nth = draws_.between(1, nth_max),
          .after = happens(tuning::moments.is_at_once) ? Duration(0) : draw_delay(scene_, draws_),
          .of = std::string(anyone_word)};
}

// Of the fault's own target, unless that is all nodes.
Moment Incidents::at_exposed_step() {
  using enum tuning::Exposed;
  const tuning::Exposed step = one_of(tuning::moments.exposed, draws_);
  std::string_view name = steps::unsynced_send;
  if (scene_.clients > 0 && step == ack) name = steps::acknowledgement;
  if (scene_.clients > 0 && step == unsynced_ack) name = steps::unsynced_acknowledgement;
  Moment moment = at_step(name, tuning::moments.nth_max);
  moment.of.clear();
  if (step != probe && step != file) return moment;
  return {.name = {}, .is_probe = step == probe, .after = moment.after};
}

bool Incidents::happens(const tuning::Chance& chance) { return tuning::happens(chance, draws_); }

Duration Incidents::tempos(const tuning::Tempos& range) {
  constexpr std::int64_t percent = 100;
  return in_microseconds(
      draws_.between(tempo_ * range.least / percent, tempo_ * range.most / percent) + Duration(1));
}

Duration Incidents::soon() {
  return in_microseconds(
      draw_magnitude(tuning::rounds.soon_min, round_ / tuning::rounds.soon_divisor, draws_));
}

void Incidents::repeat(void (Incidents::*incident)(), const tuning::Tempos& period) {
  for (now_ += tempos(tuning::rounds.first_incident); now_ < scene_.duration;
       now_ += tempos(period))
    (this->*incident)();
}

}  // namespace piccolo
