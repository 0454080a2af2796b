#include "faults/incidents.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "faults/fault_strength.hpp"
#include "faults/rules.hpp"
#include "faults/steps.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

// Guessed times are fractions of the fault phase, but do not grow beyond those of this length.
constexpr Duration round_max = std::chrono::seconds(30);

Duration round_of(const FaultScene& scene) noexcept {
  return std::clamp(scene.duration - scene.earliest, 16 * shortest_fault, round_max);
}

Duration in_microseconds(Duration time) noexcept {
  return std::chrono::ceil<std::chrono::microseconds>(time);
}

}  // namespace

Duration end_of_first_outage(const FaultScene& scene) noexcept {
  return scene.earliest + round_of(scene) / 4;
}

Incidents::Incidents(const FaultScene& scene, Draws draws)
    : scene_(scene),
      draws_(draws),
      round_(round_of(scene)),
      tempo_(draw_magnitude(round_ / 32, round_ / 6, draws_)),
      now_(scene.earliest) {}

// ---- themes ----

void Incidents::failovers() {
  const Duration end = end_of_first_outage(scene_);
  now_ += draws_.between(round_ / 64, round_ / 16);
  if (draws_.chance(1, 2)) {
    add(FaultKind::partition, {leader()}, end - now_).form = PartitionForm::isolate;
  } else {
    const std::uint32_t subject = leader();
    add(draws_.chance(1, 2) ? FaultKind::pause : FaultKind::crash, {subject}, end - now_);
  }
  if (scene_.failover.count() > 0) tempo_ = std::max(scene_.failover, round_ / 48);
  // In a hasty seed, the next leader often falls before its predecessor has returned.
  const bool is_hasty = draws_.chance(1, 2);
  const std::uint64_t strikes_in_4 = draws_.below(4);
  for (now_ = end + tempos(0, 50); now_ < scene_.duration;) {
    const Duration lasting = draws_.chance(1, 8) ? tempos(20, 500) : tempos(90, 220);
    if (draws_.chance(1, 4)) {  // a follower lags, and may be elected all the same
      const Duration lag = tempos(20, 100);
      cut_off(draw_host(scene_, draws_), lag);
      now_ += tempos(10, 60);
    }
    depose_leader(lasting);
    if (draws_.chance(strikes_in_4, 4)) strike_at_rare_step();
    now_ += is_hasty ? tempos(70, 160) : lasting + tempos(0, 100);
  }
}

void Incidents::blackouts() { repeat(&Incidents::blackout, 100, 300); }

void Incidents::broken_connections() {
  tempo_ /= 2;
  repeat(&Incidents::break_connection, 30, 200);
  if (!scene_.runs_programs || !draws_.chance(1, 2)) return;
  now_ = draws_.between(scene_.earliest, scene_.duration);
  lose_connections();
}

void Incidents::disk_errors() { repeat(&Incidents::disk_trouble, 50, 250); }

void Incidents::restarts() { repeat(&Incidents::strike_at_rare_step, 50, 200); }

void Incidents::clocks() { repeat(&Incidents::step_clock, 100, 300); }

void Incidents::mixed() {
  const auto rounds = static_cast<std::uint64_t>((scene_.duration - scene_.earliest) / round_);
  for (std::uint64_t left = std::max<std::uint64_t>(rounds, 1) * draws_.between(2, 6); left > 0;
       --left) {
    now_ = draws_.between(scene_.earliest, scene_.duration);
    const std::uint64_t which = draws_.below(10);
    if (which < 3) depose_leader(tempos(50, 300));
    if (which >= 2 && which < 6) strike_at_rare_step();
    if (which == 6 || which == 7) disk_trouble();
    if (which == 8) blackout();
    if (which == 9) break_connection();
  }
}

// ---- incidents ----

void Incidents::depose_leader(Duration lasting) {
  const std::uint32_t subject = leader();
  const std::uint64_t which = draws_.below(10);
  if (which < 5) return cut_off(subject, lasting);
  if (which < 7) {
    add(FaultKind::pause, {subject}, lasting);
    return;
  }
  Fault& fault = add_outage(subject);
  fault.lasting = lasting;
  if (draws_.chance(1, 2)) fault.moment = at_exposed_step();
}

// Replicas hide and repair the loss of one node, so all must lose their data at once. They return
// at different times, so that those with the least data can form a majority.
void Incidents::blackout() {
  if (draws_.chance(3, 4)) {  // widens the window between a write and its sync
    const std::array subjects{all_nodes, leader(), leader(), draw_host(scene_, draws_)};
    const Duration by = in_microseconds(draw_magnitude(round_ / 512, round_ / 32, draws_));
    const Duration lasting = tempos(100, 200);
    add(FaultKind::slow_disk, {subjects[draws_.below(subjects.size())]}, lasting).by = by;
  }
  const auto hosts = static_cast<HostId>(scene_.node_hosts());
  const HostId last = draw_host(scene_, draws_);
  if (hosts > 2 && draws_.chance(3, 4)) {  // it misses the last writes, and returns early
    const auto laggard = static_cast<HostId>((last + draws_.between(1, hosts - 1)) % hosts);
    add(FaultKind::hold, {all_nodes, laggard}, tempos(60, 120));
  }
  now_ += tempos(5, 40);
  std::optional<Moment> moment;
  if (draws_.chance(7, 8)) moment = at_exposed_step();
  if (hosts == 1 || draws_.chance(1, 4)) {
    Fault& fault = add_outage(all_nodes);
    fault.moment = moment;
    if (draws_.chance(1, 4)) strike_recovery(Fault(fault));
    return;
  }
  if (moment) moment->of = anyone_word;
  if (moment && moment->name.empty()) moment = at_step(steps::unsynced_send, 8);
  for (HostId host = 0; host < hosts; ++host) {
    const Duration lasting = host == last ? tempos(120, 250) : tempos(1, 20);
    add(FaultKind::power_loss, {host}, lasting).moment = moment;
  }
  now_ += tempos(50, 100);
}

// Between a request and its reply, the caller cannot know what has happened.
void Incidents::break_connection() {
  if (scene_.hosts.size() < 2) return;
  const auto [from, to] = link();
  const std::uint64_t which = draws_.below(12);
  if (which < 3) {
    Fault& fault = add(FaultKind::hup, {to, from}, tempos(100, 400));
    if (draws_.chance(1, 3)) std::swap(fault.subjects[0], fault.subjects[1]);
    fault.form = draws_.chance(1, 2) ? HupForm::reset_inside : HupForm::end_inside;
    fault.pick = draws_.below(1'000'000);
    return;
  }
  if (which < 8) {
    Fault& fault = add(FaultKind::hup, {from, to}, Duration(0));
    fault.form = draws_.chance(2, 3) ? HupForm::reset_between : HupForm::end_between;
    fault.pick = draws_.below(1'000'000);
  } else if (which < 10) {
    const bool hits_caller = from < scene_.node_hosts() && draws_.chance(2, 3);
    const Duration lasting = tempos(1, 50);
    add(FaultKind::crash, {process_on(hits_caller ? from : to)}, lasting);
  } else {  // the reply comes after the caller's timeout
    const Duration lasting = tempos(100, 600);
    add(draws_.chance(1, 2) ? FaultKind::hold : FaultKind::partition, {to, from}, lasting);
  }
  Moment moment = at_step(draws_.chance(7, 8) ? steps::request : steps::reconnection, 12);
  moment.of = scene_.hosts[moment.name == steps::request ? to : from];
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
    add(FaultKind::new_address, {from}, tempos(10, 200));
  }
}

void Incidents::disk_trouble() {
  constexpr std::array kinds{FaultKind::disk_error, FaultKind::disk_error, FaultKind::full_disk,
                             FaultKind::slow_disk};
  const Duration lasting = tempos(10, 200);
  const std::uint32_t subject = leader();
  Fault& fault = add(kinds[draws_.below(kinds.size())], {subject}, lasting);
  fault.form = draws_.chance(2, 3) ? 1 : 0;  // syncs fail, some pages are free, or the disk stalls
  if (fault.kind == FaultKind::full_disk && fault.form == 1) fault.pick = draw_free_pages(draws_);
  if (fault.kind == FaultKind::slow_disk) {
    fault.form = 1;
    fault.lasting = draw_magnitude(round_ / 32, round_ / 2, draws_);
  } else if (!scene_.used_files.empty() && draws_.chance(2, 3)) {
    const auto& [host, files] = scene_.used_files[draws_.below(scene_.used_files.size())];
    fault.subjects = {draws_.chance(1, 4) ? all_nodes : host};
    if (rules_of(fault.kind).takes_files && draws_.chance(1, 2)) fault.files = files;
  }
  const Fault trouble = fault;
  if (draws_.chance(1, 4)) {  // so that it writes what it seldom writes
    depose_leader(tempos(90, 220));
  }
  // Shows whether the program has relied on what its disk did not store.
  now_ += trouble.lasting + (trouble.kind == FaultKind::slow_disk ? Duration(-1) : soon());
  if (draws_.chance(1, 3)) return;
  add_outage(draws_.chance(1, 2) ? all_nodes : trouble.subjects.front());
}

void Incidents::strike_at_rare_step() {
  const std::uint64_t which = draws_.below(8);
  if (which == 0) {
    add(FaultKind::pause, {any_node}, tempos(50, 220));
  } else if (which < 3) {
    cut_off(any_node, tempos(50, 220));
  } else {
    add_outage(any_node);
  }
  Fault& fault = faults_.back();
  fault.moment = Moment{.name = {}, .is_probe = draws_.chance(5, 6)};
  fault.moment->after = draw_delay(scene_, draws_);
  fault.moment->of = anyone_word;
  if (which >= 3 && draws_.chance(1, 4)) strike_recovery(Fault(fault));
}

void Incidents::strike_recovery(const Fault& restart) {
  Fault& fault = add_outage(any_node);
  fault.at = restart.at + restart.lasting - Duration(1);
  fault.moment = draws_.chance(1, 2) ? at_step(steps::recovery, 6)
                                     : Moment{.name = std::string(start_step), .after = soon()};
}

// A pause is a step of all clocks, as the process sees it.
void Incidents::step_clock() {
  const bool is_client = scene_.runs_programs && scene_.clients > 0 && draws_.chance(1, 2);
  const std::uint32_t subject = is_client ? any_client : leader();
  const std::uint64_t which = draws_.below(is_client ? 4 : 5);
  if (which < 2) {
    Fault& fault = add(FaultKind::clock_step, {}, Duration(0));
    rules_of(fault.kind).draw(fault, scene_, draws_);
    fault.subjects = {subject};
  } else if (which < 4) {
    add(FaultKind::pause, {subject}, tempos(50, 400));
  } else {
    add_outage(subject);
  }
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

// Many are over before anybody has noticed.
Fault& Incidents::add_outage(std::uint32_t subject) {
  // The id of a host is not that of a process.
  const bool is_crash = !is_id(subject) && draws_.chance(1, 4);
  return add(is_crash ? FaultKind::crash : FaultKind::power_loss, {subject},
             draw_magnitude(tempo_ / 64, tempo_, draws_));
}

// A node that is cut off from its peers does most harm while clients still reach it.
void Incidents::cut_off(std::uint32_t subject, Duration lasting) {
  const std::uint64_t which = scene_.node_hosts() < 2 ? 0 : draws_.below(8);
  Fault& fault = add(FaultKind::partition, {subject, all_nodes}, lasting);
  fault.form = which < 5 ? PartitionForm::pair : PartitionForm::cut;
  if (which == 0) {
    fault.form = PartitionForm::isolate;
    fault.subjects = {subject};
  }
  if (which == 7) fault.kind = FaultKind::hold;  // its messages arrive when they are out of date
  if (which > 5 && draws_.chance(1, 2)) std::swap(fault.subjects[0], fault.subjects[1]);
}

std::uint32_t Incidents::leader() {
  if (scene_.roles.empty()) return draws_.chance(7, 8) ? busiest_node : any_node;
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
          .after = draws_.chance(2, 3) ? Duration(0) : draw_delay(scene_, draws_),
          .of = std::string(anyone_word)};
}

// Of the fault's own target, unless that is all nodes.
Moment Incidents::at_exposed_step() {
  const std::uint64_t which = draws_.below(8);
  const std::string_view with_client =
      which < 1 ? steps::acknowledgement : steps::unsynced_acknowledgement;
  Moment moment = at_step(which < 5 && scene_.clients > 0 ? with_client : steps::unsynced_send, 8);
  if (which >= 6) moment = {.name = {}, .is_probe = which == 6, .after = moment.after};
  moment.of.clear();
  return moment;
}

Duration Incidents::tempos(std::int64_t least_percent, std::int64_t most_percent) {
  return in_microseconds(draws_.between(tempo_ * least_percent / 100, tempo_ * most_percent / 100) +
                         Duration(1));
}

Duration Incidents::soon() {
  return in_microseconds(draw_magnitude(std::chrono::microseconds(16), round_ / 16, draws_));
}

void Incidents::repeat(void (Incidents::*incident)(), std::int64_t least_percent,
                       std::int64_t most_percent) {
  for (now_ += tempos(0, 100); now_ < scene_.duration; now_ += tempos(least_percent, most_percent))
    (this->*incident)();
}

}  // namespace piccolo
