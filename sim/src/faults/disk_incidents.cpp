// The incidents of disks and of power losses.

#include <array>
#include <string>

#include "faults/incidents.hpp"
#include "faults/rules.hpp"
#include "faults/steps.hpp"
#include "faults/subjects.hpp"
#include "faults/tuning.hpp"
#include "piccolo/core/storage.hpp"

namespace piccolo {
namespace {

Duration draw_part_of(Duration round, tuning::OfRound range, Draws& draws) {
  return draw_magnitude(round / range.least, round / range.most, draws);
}

}  // namespace

void Incidents::blackouts() { repeat(&Incidents::blackout, tuning::blackouts.period); }

// A system that has worked without files may still write some later.
void Incidents::disk_errors() {
  repeat(&Incidents::disk_trouble, tuning::disks.period);
  if (scene_.used_links.empty() || !scene_.used_files.empty()) return;
  now_ = scene_.earliest;
  broken_connections();
}

void Incidents::full_disks() { repeat(&Incidents::fill_disk, tuning::disks.period); }

// Replicas hide and repair the loss of one node, so all must lose their data at once. They return
// at different times, so that those with the least data can form a majority.
void Incidents::blackout() {
  const auto& tuned = tuning::blackouts;
  if (happens(tuned.slows_disk)) {
    const std::array subjects{all_nodes, leader(), leader(), draw_host(scene_, draws_)};
    const Duration by = in_microseconds(draw_part_of(round_, tuned.disk_delay, draws_));
    const Duration lasting = tempos(tuned.slow_disk);
    add(FaultKind::slow_disk, {subjects[draws_.below(subjects.size())]}, lasting).by = by;
  }
  const HostId last = add_laggard();
  now_ += tempos(tuned.lead);
  std::optional<Moment> moment;
  if (happens(tuned.at_step)) moment = at_exposed_step();
  lose_all_power(std::move(moment), last);
}

void Incidents::lose_all_power(std::optional<Moment> moment, HostId last) {
  const auto& tuned = tuning::blackouts;
  const auto hosts = static_cast<HostId>(scene_.node_hosts());
  if (hosts == 1 || hosts > tuned.separate_outages_max || happens(tuned.is_one_outage)) {
    Fault& fault = add_outage(all_nodes);
    fault.moment = moment;
    if (happens(tuning::outages.strikes_recovery)) strike_recovery(Fault(fault));
    return;
  }
  if (moment) moment->of = anyone_word;
  if (moment && moment->name.empty())
    moment = at_step(steps::unsynced_send, tuning::moments.nth_max);
  for (HostId host = 0; host < hosts; ++host) {
    const Duration lasting = tempos(host == last ? tuned.last_outage : tuned.outage);
    add(FaultKind::power_loss, {host}, lasting).moment = moment;
  }
  now_ += tempos(tuned.recovery);
}

void Incidents::disk_trouble() {
  const auto& tuned = tuning::disks;
  const Duration lasting = tempos(tuned.length);
  const std::uint32_t subject = leader();
  Fault& fault = add(tuning::one_of(tuned.kinds, draws_), {subject}, lasting);
  if (fault.kind != FaultKind::full_disk) {
    fault.form = happens(tuned.fails_syncs) ? DiskErrorForm::syncs : DiskErrorForm::writes;
  } else if (happens(tuned.leaves_pages)) {
    fault.form = FullDiskForm::some_pages;
    fault.pick = draw_free_pages(draws_);
  }
  if (fault.kind == FaultKind::slow_disk) {
    fault.form = SlowDiskForm::stalled;
    fault.lasting = draw_part_of(round_, tuned.stall, draws_);
  } else if (!scene_.used_files.empty() && happens(tuned.hits_used_disk)) {
    const auto& [host, files] = scene_.used_files[draws_.below(scene_.used_files.size())];
    fault.subjects = {happens(tuned.hits_all_disks) ? all_nodes : host};
    if (rules_of(fault.kind).takes_files && happens(tuned.hits_used_files)) fault.files = files;
  }
  const bool is_stall = fault.kind == FaultKind::slow_disk;
  if (!is_stall && happens(tuned.waits_for_use)) wait_for_use(fault);
  const Fault trouble = fault;
  if (happens(tuned.deposes_leader)) depose_leader(tempos(tuning::failovers.length));
  // Shows whether the program has relied on what its disk did not store.
  Moment error{.name = std::string(steps::disk_error), .of = std::string(anyone_word)};
  if (!is_stall && happens(tuned.loses_power_meanwhile)) {
    error.after = in_microseconds(draw_magnitude(tuning::rounds.soon_min, lasting / 2, draws_));
    lose_all_power(error, add_laggard());
  } else if (!happens(tuned.skips_restart)) {
    Fault& restart = add_outage(happens(tuned.restarts_all) ? all_nodes : trouble.subjects.front());
    error.after = trouble.lasting + (is_stall ? Duration(-1) : soon());
    if (trouble.moment) restart.moment = error;
    if (!trouble.moment) restart.at += error.after;
  }
  now_ += trouble.lasting;
}

// Mostly with one free page, so that a write is cut short.
void Incidents::fill_disk() {
  const Duration lasting = tempos(tuning::disks.length);
  Fault& fault = add(FaultKind::full_disk, {}, lasting);
  draw_one_disk(fault, scene_, draws_);
  fault.form = FullDiskForm::some_pages;
  fault.pick = 1;
  wait_for_use(fault);
}

// In most clusters, one host then misses the next writes. Returns another one.
HostId Incidents::add_laggard() {
  const auto hosts = static_cast<HostId>(scene_.node_hosts());
  const HostId other = draw_host(scene_, draws_);
  if (hosts > 2 && happens(tuning::blackouts.has_laggard)) {
    const auto laggard = static_cast<HostId>((other + draws_.between(1, hosts - 1)) % hosts);
    add(FaultKind::hold, {all_nodes, laggard}, tempos(tuning::blackouts.lag));
  }
  return other;
}

// At a random time, a fault would miss the syncs and large writes that a program seldom makes. For
// a large write, the disk keeps some room, so that the small ones around it succeed.
void Incidents::wait_for_use(Fault& fault) {
  Moment& moment = fault.moment.emplace();
  if (fault.kind == FaultKind::disk_error && fault.form == DiskErrorForm::syncs)
    moment.name = storage_call_name(StorageRequest::Kind::sync);
  if (fault.kind != FaultKind::full_disk || !happens(tuning::disks.is_large_write)) return;
  moment.name = steps::large_write;
  fault.form = FullDiskForm::some_pages;
  fault.pick = draw_free_pages(draws_);
}

}  // namespace piccolo
