#include "faults/fault_schedule.hpp"

#include <algorithm>
#include <expected>
#include <ranges>
#include <utility>

#include "faults/moment_text.hpp"
#include "faults/subjects.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {

FaultSchedule::FaultSchedule(World& world, FaultPlan plan, FaultScene scene, Listener* listener,
                             FaultResolver* resolver)
    : world_(world),
      scene_(std::move(scene)),
      phase_end_(scene_.duration),
      listener_(listener),
      resolver_(resolver) {
  for (Fault& fault : plan) add(std::move(fault));
}

void FaultSchedule::cancel() noexcept {
  for (Entry& entry : entries_) entry.is_canceled = !is_of_all_links(entry.fault);
}

void FaultSchedule::pause_until(TimePoint time) {
  paused_until_ = std::max(paused_until_, time);
  for (Entry& entry : entries_) end(entry);
}

void FaultSchedule::add(Fault added) {
  Entry& entry = entries_.emplace_back(std::move(added));
  const Fault& fault = entry.fault;
  const TimePoint at(fault.at);
  if (fault.moment) return world_.at(at, [this, &entry] { wait_for_moment(entry); });
  const TimePoint until(fault.at + fault.lasting);
  world_.at(at, [this, &entry, until] { begin(entry, until); });
  if (fault.lasting.count() > 0) world_.at(until, [this, &entry] { end(entry); });
}

void FaultSchedule::add_at_step(Fault fault, ConnectionId connection) {
  if (hits_stream_of_step(fault)) fault.pick = connection;
  Entry& entry = entries_.emplace_back(std::move(fault));
  world_.at(world_.now(), [this, &entry] { begin_now(entry); });
}

void FaultSchedule::wait_for_moment(Entry& entry) {
  entry.steps_left = entry.fault.moment->nth;
  waiting_.push_back(&entry);
  if (entry.fault.moment->name.empty() && !entry.fault.moment->is_probe) choose_moment(entry);
}

// A random fault, which must not be lost in a program that has no such steps, or few.
void FaultSchedule::choose_moment(Entry& entry) {
  constexpr Duration patience = std::chrono::seconds(1);
  entry.can_miss = false;
  std::vector<const KnownStep*> possible;
  for (const KnownStep& step : known_) {
    if (concerns(entry, step.process, step.is_probe)) possible.push_back(&step);
  }
  if (possible.empty()) return begin_without_moment(entry);
  const auto at = static_cast<std::uint64_t>(entry.fault.at.count());
  const KnownStep& chosen = *possible[mix(at, possible.size()) % possible.size()];
  entry.fault.moment->name = chosen.name;
  entry.fault.moment->is_probe = chosen.is_probe;
  horizon_ = std::max(horizon_, world_.now() + patience + entry.fault.lasting);
  const TimePoint latest = phase_end_ - entry.fault.lasting;
  world_.at(std::min(world_.now() + patience, latest),
            [this, &entry] { begin_without_moment(entry); });
}

void FaultSchedule::begin_without_moment(Entry& entry) {
  if (entry.steps_left == 0) return;
  entry.steps_left = 0;
  std::erase(waiting_, &entry);
  entry.fault.moment.reset();
  begin_now(entry);
}

void FaultSchedule::process_started(ProcessId process) { step({process, start_step, false}); }

void FaultSchedule::storage_begun(ProcessId process, const StorageRequest& request) {
  using Kind = StorageRequest::Kind;
  const bool changes_names = request.kind == Kind::rename || request.kind == Kind::remove ||
                             request.kind == Kind::create_folder ||
                             (request.kind == Kind::open && request.mode >= OpenMode::create);
  const Step made{process, storage_call_name(request.kind), false};
  if (changes_names || request.changes_content() || request.is_sync()) learn(made);
  if (request.kind == Kind::rename || request.changes_content() || request.is_sync())
    remember(made);
  step(made);
}

void FaultSchedule::reached(ProcessId process, std::string_view name) {
  Step made{process, name, true};
  made.count = learn(made);
  remember(made);
  step(made);
}

void FaultSchedule::made_step(ProcessId process, std::string_view name) {
  // A fix often removes the steps that are named after a missing sync.
  if (!name.starts_with("unsynced")) remember({process, name, false});
  step({process, name, false});
}

void FaultSchedule::used_stream(const StreamEnd& end, HostId peer, std::string_view name) {
  if (name != steps::call) remember({end.process, name, false});
  step({end.process, name, false, 0, end.connection, peer});
}

void FaultSchedule::passed(ProcessId process, std::string_view probe, std::uint64_t count) {
  step({process, probe, true, count});
}

std::uint64_t FaultSchedule::learn(const Step& step) {
  constexpr std::size_t known_max = 1000;  // a program can print new names without end
  if (known_.size() == known_max) return 0;
  const auto found = std::ranges::find_if(known_, [&step](const KnownStep& known) {
    return known.process == step.process && known.is_probe == step.is_probe &&
           known.name == step.name;
  });
  if (found != known_.end()) return ++found->count;
  known_.push_back({step.process, std::string(step.name), step.is_probe});
  return 1;
}

// For `rare probe`, each fault waits for a third of the names, so that the probes that come first
// do not take all faults. It lets more of them pass, the more often they have come.
bool FaultSchedule::fits(const Fault& fault, const Step& step) {
  const Moment& moment = *fault.moment;
  if (step.is_probe != moment.is_probe) return false;
  if (!moment.name.empty()) return step.name == moment.name;
  if (step.count == 0 || step.count > UINT32_MAX) return false;
  const std::uint64_t key = mix(static_cast<std::uint64_t>(fault.at.count()), site_hash(step.name));
  return key % 3 == 0 && mix(key, step.count) % (step.count * step.count) < 9;
}

// A fault between two hosts only counts the calls between them, and a hang-up of "that stream" only
// their replies.
bool FaultSchedule::is_on_its_link(const Fault& fault, const Step& step) const {
  const bool is_of_link = step.name == steps::call && !step.is_probe &&
                          fault.subjects.size() == 2 && has_value(fault, "{end}");
  if (!is_of_link && !hits_stream_of_step(fault)) return true;
  const auto names = [&fault](HostId host) {
    return std::ranges::any_of(fault.subjects,
                               [host](std::uint32_t each) { return each == host || !is_id(each); });
  };
  return step.connection != 0 && names(step.peer) && names(world_.process_host(step.process));
}

void FaultSchedule::step(const Step& step) {
  bool has_taken_rare = false;  // two faults at one step would only hide each other
  for (Entry* const waiting : waiting_) {
    Entry& entry = *waiting;
    if (has_taken_rare && entry.fault.moment->name.empty()) continue;
    if (!fits(entry.fault, step) || !concerns(entry, step.process, step.is_probe)) continue;
    if (!is_on_its_link(entry.fault, step) || --entry.steps_left > 0) continue;
    if (hits_stream_of_step(entry.fault)) entry.fault.pick = step.connection;
    Moment& moment = *entry.fault.moment;
    if (moment.name.empty()) {  // for the log
      moment.name = step.name;
      entry.can_miss = false;
      has_taken_rare = true;
      rare_.insert(moment.name);
    }
    entry.stepper = step.process;
    world_.at(world_.now() + moment.after, [this, &entry] { begin_now(entry); });
  }
  std::erase_if(waiting_, [](const Entry* entry) { return entry->steps_left == 0; });
}

void FaultSchedule::remember(const Step& step) {
  constexpr std::size_t past_max = 1000;
  if (!notes_moments_ || step.name.contains('"')) return;
  auto found = std::ranges::find_if(past_, [&step](const PastStep& each) {
    return each.process == step.process && each.moment.is_probe == step.is_probe &&
           each.moment.name == step.name;
  });
  if (found == past_.end()) {
    if (past_.size() == past_max) return;
    found = past_.insert(found, {step.process, {std::string(step.name), step.is_probe, 0}, {}});
  }
  ++found->moment.nth;
  found->at = world_.now();
  std::rotate(found, found + 1, past_.end());
}

// The latest acknowledgement, and the latest other steps.
void FaultSchedule::note_moments_of(const Fault& fault) {
  constexpr Duration related_within = std::chrono::milliseconds(50);
  constexpr int others_max = 2;
  std::vector<std::string> found;
  int others = 0;
  bool has_acknowledgement = false;
  for (const PastStep& each : past_ | std::views::reverse) {
    if (world_.now() - each.at > related_within) break;
    const bool is_acknowledgement = each.moment.name == steps::acknowledgement;
    if (is_acknowledgement ? std::exchange(has_acknowledgement, true) : ++others > others_max)
      continue;
    Moment moment = each.moment;
    moment.after = world_.now() - each.at;
    moment.of = world_.process_name(each.process);
    found.insert(is_acknowledgement ? found.begin() : found.end(),
                 format_duration(fault.at) + "=" + describe(moment));
  }
  moments_.insert(moments_.end(), found.begin(), found.end());
}

bool FaultSchedule::is_named(ProcessId process, const std::string& name) const {
  if (name == anyone_word || name == world_.process_name(process) ||
      name == world_.host_name(world_.process_host(process)))
    return true;
  const std::optional<std::uint32_t> role = find_aim(name, scene_);
  return role && resolver_->holds(process, *role);
}

bool FaultSchedule::concerns(const Entry& entry, ProcessId process, bool is_probe) const {
  const Fault& fault = entry.fault;
  if (!fault.moment->of.empty()) return is_named(process, fault.moment->of);
  const std::uint32_t subject = fault.subjects.front();
  const bool is_node = process < scene_.processes.size();
  // The nodes of existing programs have no probes, so their clients say what the nodes are doing.
  if (is_probe && !is_node && (entry.can_miss || scene_.runs_programs)) {
    // But a fault on a client waits for that client.
    const std::uint32_t host = host_of_subject(subject, fault, scene_);
    if (is_role(host) ? !resolver_->is_of_clients(host, scene_)
                      : !is_id(host) || host < scene_.node_hosts())
      return true;
  }
  if (subject == all_nodes || subject == any_node) return is_node;
  if (is_role(subject)) return resolver_->holds(process, subject);
  return subject == (names_processes(fault) ? process : world_.process_host(process));
}

void FaultSchedule::begin_now(Entry& entry) {
  const Duration lasting = entry.fault.lasting;
  horizon_ = std::max(horizon_, world_.now() + lasting);
  if (world_.now() >= phase_end_) return;
  const TimePoint until = std::min(world_.now() + lasting, phase_end_);
  if (const auto& moment = entry.fault.moment; moment && entry.can_miss && moment->is_probe)
    met_.insert(moment->name);
  // A swizzle ends by itself.
  if (entry.fault.kind == FaultKind::swizzle) entry.fault.lasting = until - world_.now();
  begin(entry, until);
  if (lasting.count() > 0) world_.at(until, [this, &entry] { end(entry); });
}

void FaultSchedule::begin(Entry& entry, TimePoint until) {
  if (entry.is_canceled) return;
  entry.is_due = true;
  if (world_.now() < paused_until_ ||
      (family_of(entry.fault.kind, entry.fault.form) & dropped_) != 0)
    return;
  if (notes_moments_) note_moments_of(entry.fault);
  std::expected<FaultPlan, const SkippedFault*> parts =
      resolver_ == nullptr
          ? FaultPlan{entry.fault}
          : resolver_->resolve(std::move(entry.fault), {world_, scene_, until, entry.stepper});
  if (!parts) {
    if (listener_ != nullptr) listener_->fault_skipped(*parts.error());
    return;
  }
  entry.parts = std::move(*parts);
  for (Fault& part : entry.parts) {
    if (const auto settle = rules_of(part.kind).settle) settle(part, world_);
    if (listener_ != nullptr) listener_->fault_began(part, until);
    const FaultCounts before = world_.fault_counts();
    Injected injected = resolver_ == nullptr ? rules_of(part.kind).inject(world_, part)
                                             : resolver_->inject(world_, part);
    if (!hits_stream_of_step(part)) entry.injected.push_back(std::move(injected));
    count_injections(part.kind, before);
  }
}

// A fault that waits for a message or a write is only counted by the world when that comes.
void FaultSchedule::count_injections(FaultKind of_fault, const FaultCounts& before) noexcept {
  const FaultCounts& after = world_.fault_counts();
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const std::uint64_t more = after[kind].injected - before[kind].injected;
    injections_[index] += kind == of_fault ? std::max<std::uint64_t>(more, 1) : more;
  }
}

void FaultSchedule::end(Entry& entry) {
  for (std::size_t part = 0; part < entry.injected.size(); ++part) {
    if (listener_ != nullptr) listener_->fault_ended(entry.parts[part]);
    entry.injected[part].one.heal();
    entry.injected[part].other.heal();
  }
  entry.injected.clear();
}

FaultPlan FaultSchedule::missed() const {
  FaultPlan missed;
  for (const Entry& entry : entries_) {
    const std::optional<Moment>& moment = entry.fault.moment;
    if (entry.is_due || entry.is_canceled) continue;
    if (moment && (moment->is_probe || !moment->name.empty()) && entry.can_miss)
      missed.push_back(entry.fault);
  }
  return missed;
}

}  // namespace piccolo
