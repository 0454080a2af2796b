#include "run/simulation_impl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <functional>
#include <iterator>
#include <new>

#include "faults/fault_targets.hpp"
#include "faults/network_faults.hpp"
#include "faults/subjects.hpp"
#include "faults/themes.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/frame_pool.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "piccolo/os/unsupported_build.hpp"
#include "piccolo/sim/detail/network_shape.hpp"
#include "piccolo/sim/usage.hpp"
#include "run/core_liveness.hpp"
#include "run/numbered_hosts.hpp"
#include "run/printed_checks.hpp"
#include "run/run_phases.hpp"
#include "run/world_names.hpp"
#include "scenario/traits_of.hpp"

namespace piccolo::sim {
namespace {

// As in FoundationDB, a quarter of the sites are enabled in a run.
constexpr std::uint32_t site_on_ppm = 250'000;

}  // namespace

SeedChoices choices_of(const Scenario& scenario, std::uint64_t seed) {
  const FaultSet kinds = scenario.listed ? FaultSet::none() : enabled_faults(scenario);
  return {seed, kinds, scenario.profile, scenario.storage, traits_of(scenario)};
}

std::string theme_name(const Scenario& scenario, std::uint64_t seed) {
  const SeedChoices choices = choices_of(scenario, seed);
  return std::string(choices.enabled.empty() ? "" : choices.theme->name);
}

std::string exception_text(std::string_view source) {
  try {
    throw;
  } catch (const std::exception& error) {
    return fmt::format("{} threw: {}", source, error.what());
  } catch (...) {
    return fmt::format("{} threw: something that is not a std::exception", source);
  }
}

Simulation::Impl::Impl(const WorldDescription& of, const Scenario& chosen, std::uint64_t with,
                       RunObserver* by)
    : description(of),
      scenario(sim::settled(of, chosen, with)),
      seed(with),
      watcher(by),
      random(Random(with).child("world")),
      frames_before(frame_pool::live_blocks()) {
  options.link = policy.runs_programs() ? fast_link(drawn_link) : drawn_link;
  trap.may_skip_test = scenario.control == Scenario::Control::none;
  facts.has_unplanned = [this](FaultKind kind) {
    return the_world->fault_counts()[kind].injected >
           (schedule ? schedule->injections_of(kind) : 0);
  };
  facts.release_clients = [this] { release_clients(); };
  facts.pause_faults = [this](Duration time) { pause_faults(time); };
  facts.require = [this](Requirement requirement, Condition is_met) {
    evidence.require_in_some_run(std::move(requirement), std::move(is_met));
  };
  facts.warn = [this](RunWarning warning) { evidence.warn(std::move(warning)); };
  facts.await = std::bind_front(&Impl::await, this);
  facts.recovery_timeout =
      scenario.recovery_timeout.value_or(piccolo::detail::default_recovery_timeout);
  facts.is_known = [this](std::string_view invariant, const std::string& detail) {
    return continues_after(source_of_check(invariant), invariant, detail);
  };
  serve_suites();
  options.ready_order = choices.order;
}

Simulation::Impl::~Impl() {
  trap.on_first = nullptr;
  // After a failure, programs are left, and their destructors can use real sockets.
  if (the_world && policy.has_user_code() && the_world->failure()) guard.start(*the_world);
  if (the_world) the_world->end_programs();
  guard.stop();
  kept.clear();
}

void Simulation::Impl::call_build() {
  try {
    description.build(face);
  } catch (const UsageError&) {
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const os::UnsupportedBuild& error) {
    refusal = error.what();
  } catch (...) {
    if (!*trap.first && !TrapScope::is_in_command()) throw;
    has_build_thrown = true;
    // Their functions can refer to objects that `build` did not get to complete.
    evidence = {};
    depth = {};
    fail_or_rethrow("`build`");
  }
}

std::optional<std::string> Simulation::Impl::build() {
  call_build();
  if (refusal) return refusal;
  world();
  watch_clients();
  try {
    printed_checks().attach(face, nodes);  // adds the programs of the setup
  } catch (const os::UnsupportedBuild& error) {
    return error.what();
  }
  cast_trusted_nodes();
  trap.on_first = [this] { fail_assertion(); };
  if (*trap.first) fail_assertion();
  if (has_build_thrown) return std::nullopt;
  if (is_logging()) watcher->messages_described(describers);
  if (!cast.roles.empty()) {
    if (std::string complaint = complaint_about_roles(scene()); !complaint.empty())
      return complaint;
  }
  if (scenario.hosts > 0) {
    const auto left_out = fit_numbered_hosts(scenario, scene());
    if (!left_out) return left_out.error();
    for (const std::string& text : *left_out) warn(text, false);
  }
  if (auto complaint = apply_links()) return complaint;
  auto stay_broken = parse_broken(*this);
  if (!stay_broken) return stay_broken.error();
  broken = std::move(*stay_broken);
  if (!scenario.listed) return std::nullopt;
  auto plan = parse_fault_plan(*scenario.listed, scene());
  if (!plan) return plan.error();
  listed = std::move(*plan);
  return std::nullopt;
}

std::optional<std::string> Simulation::Impl::apply_links() {
  for (const LinkRule& rule : scenario.links) {
    const auto from = find_host(*the_world, rule.from);
    if (!from) return rule.place + ": " + from.error();
    const auto to = find_host(*the_world, rule.to);
    if (!to) return rule.place + ": " + to.error();
    the_world->set_link(*from, *to, rule.options);
  }
  return std::nullopt;
}

FaultScene Simulation::Impl::scene() const {
  // `Simulation::add_host` ensures that the hosts of nodes come first.
  FaultScene scene;
  for (HostId host = 0; host < the_world->host_count() - helper_hosts; ++host) {
    scene.hosts.push_back(the_world->host_name(host));
  }
  for (const HostId host : hosts) {
    if (the_world->allows_recreation(host)) scene.recreatable.push_back(host);
    if (the_world->has_fixed_address(host)) scene.fixed_addresses.push_back(host);
  }
  scene.clients = scene.hosts.size() - hosts.size();
  for (std::size_t node = 0; node < nodes; ++node) {
    scene.processes.push_back(the_world->process_name(processes[node]));
    scene.host_of.push_back(the_world->process_host(processes[node]));
  }
  scene.duration = *scenario.duration;
  for (const Cast::NamedRole& role : cast.roles) scene.roles.push_back(role.name);
  for (const auto& upgrade : cast.upgrades) scene.upgradable.push_back(upgrade.first);
  for (const auto& [node, all] : cast.actions)
    scene.actions.insert(scene.actions.end(), all.size(), node);
  const std::uint32_t most = scenario.profile.hosts_max;
  if (most == FaultProfile::minority && !hosts.empty()) scene.hosts_max = (hosts.size() - 1) / 2;
  if (most > 0 && most < hosts.size()) scene.hosts_max = most;
  scene.trusted = cast.trusted;
  scene.not_durable = cast.not_durable;
  scene.runs_programs = policy.runs_programs();
  scene.has_groups = the_world->has_shared_names();
  return scene;
}

// A window or a probe says when the user wants its faults.
bool Simulation::Impl::can_faults_wait() const {
  const auto has_time = [](const KindProfile& kind) {
    return kind.from.count() > 0 || kind.until != Duration::max() || !kind.aim.probe.empty();
  };
  return (depth.has_measure() || !cast.roles.empty()) && !scenario.listed && !has_build_thrown &&
         !scenario.faults.empty() && choices.theme->adapts &&
         std::ranges::none_of(scenario.profile.kinds, has_time) &&
         scenario.profile.aim.probe.empty();
}

bool Simulation::Impl::is_working() const {
  if (depth.progress() > progress_of_setup) return true;
  const std::optional<std::uint64_t>& replies_min = policy.replies_until_working;
  if (depth.has_measure() && !replies_min) return false;
  if (has_client_succeeded_) return true;
  if (replies_min && processes.size() > nodes) return activity.replies_to_clients() >= *replies_min;
  return cast.roles.empty() ? policy.works_after_setup : has_holder();
}

bool Simulation::Impl::has_holder() const {
  return std::ranges::any_of(cast.roles,
                             [](const Cast::NamedRole& role) { return !role.holders().empty(); });
}

World& Simulation::Impl::world() {
  if (the_world) return *the_world;
  if (scenario.link) options.link = *scenario.link;
  if (scenario.disk) options.disk = *scenario.disk;
  if (scenario.order) options.ready_order = *scenario.order;
  if (!scenario.lateness || !policy.has_user_code()) options.lateness = false;
  if (scenario.file_system) options.file_system = scenario.file_system;
  if (scenario.date) options.wall_start = *scenario.date;
  options.events_max = scenario.events_max;
  options.buggify_ppm = scenario.buggify ? site_on_ppm : 0;
  if (is_logging()) options.log_level = watcher->level();
  the_world.emplace(seed, options);
  piccolo::detail::Preemptions::of(*the_world).depths = choices.preemption;
  the_world->add_observer(*this);
  if (watcher != nullptr) watcher->follow(*the_world);
  if (is_logging()) the_world->add_observer(*watcher);
  for (const std::string& text : early_notes) note(text);
  if (is_logging()) note(describe(options.link));
  return *the_world;
}

void Simulation::Impl::note(std::string_view text) {
  if (!is_logging()) return;
  if (!the_world) return static_cast<void>(early_notes.emplace_back(text));
  const piccolo::detail::OutsideProgram outside(piccolo::detail::ProgramCode::of(*the_world));
  watcher->note(text);
}

FailureSource Simulation::Impl::source_of_check(std::string_view invariant) const {
  const auto subject = facts.subjects.find(invariant);
  if (subject != facts.subjects.end()) return {.process = subject->second};
  return {.process = the_world->current_process()};
}

void Simulation::Impl::fail(std::string_view invariant, std::string detail, bool of_liveness,
                            std::optional<ProcessId> process) {
  using enum RunVerdict::Kind;
  verdict.fail(*the_world, of_liveness ? liveness : safety,
               process ? FailureSource{.process = process} : source_of_check(invariant), invariant,
               std::move(detail));
}

bool Simulation::Impl::continues_after(FailureSource source, std::string_view invariant,
                                       const std::string& detail) {
  const auto process = the_world->current_process();
  const bool is_of_node = process && the_world->process_host(*process) < hosts.size();
  if (!verdict.excuses(*the_world, source, invariant, detail, is_of_node)) return false;
  if (is_logging()) {
    note("known failure; continuing: " +
         failure_note({std::string(invariant), detail, the_world->now()}));
  }
  return true;
}

void Simulation::Impl::fail_check(std::string_view invariant, std::string detail,
                                  std::optional<TimePoint> cause_at) {
  const FailureSource source = source_of_check(invariant);
  if (policy.runs_programs() && continues_after(source, invariant, detail)) return;
  verdict.fail(*the_world, RunVerdict::Kind::safety, source, invariant, std::move(detail),
               cause_at);
}

bool Simulation::Impl::tolerates_crash(ProcessId process, std::string_view what) {
  return continues_after({Failure::Origin::program_crash, process}, "crash",
                         fmt::format("{}: {}", the_world->process_name(process), what));
}

// The program continues until it waits. If it crashes first, the note is in the crash report.
void Simulation::Impl::fail_assertion() {
  if (the_world->failure()) return;
  const std::string text = (*trap.first)->text();
  if (is_logging()) note("an assertion failed: " + piccolo::detail::headline_of(text));
  const auto process = the_world->current_process();
  verdict.fail(*the_world, RunVerdict::Kind::built_in, {Failure::Origin::assertion, process},
               assertion_invariant,
               process ? the_world->process_name(*process) + ": " + text : text);
}

void Simulation::Impl::fail_or_rethrow(std::string_view source, std::string_view name) {
  if (*trap.first) return;  // Catch2's REQUIRE throws
  if (!policy.has_user_code()) throw;
  world();
  try {
    throw;
  } catch (const UsageError& error) {
    reject(error.what());
  } catch (const RuleFailed& error) {
    verdict.fail(*the_world, RunVerdict::Kind::built_in, {error.origin()}, error.rule,
                 error.what());
  } catch (...) {
    verdict.fail(
        *the_world, RunVerdict::Kind::built_in, {Failure::Origin::exception}, "exception",
        exception_text(name.empty() ? std::string(source) : fmt::format("{} `{}`", source, name)));
  }
}

void Simulation::Impl::reject(std::string why) {
  verdict.fail(*the_world, RunVerdict::Kind::rejected, {.process = the_world->current_process()},
               "set-up", std::move(why));
}

Duration Simulation::Impl::stop_timeout_of(ProcessId process) const {
  const auto own = stop_timeouts.find(process);
  if (own != stop_timeouts.end()) return own->second;
  return scenario.stop_timeout.value_or(std::chrono::seconds(10));
}

void Simulation::Impl::stop(ProcessId process) {
  if (!the_world->running(process) || !stopping.insert(process).second) return;
  the_world->stop(process);
  limit_stop(process);
}

void Simulation::Impl::limit_stop(ProcessId process) {
  kill_after(process, stop_timeout_of(process));
}

// The time in which the process is late does not count.
void Simulation::Impl::kill_after(ProcessId process, Duration time) {
  const TimePoint deadline = kill_times[process] = the_world->now() + time;
  the_world->at(deadline, [this, process, deadline, late = the_world->time_late(process)] {
    const auto found = kill_times.find(process);
    if (found == kill_times.end() || found->second != deadline) return;
    const Duration credit = the_world->time_late(process) - late;
    credit > Duration(0) ? kill_after(process, credit) : kill_unstopped(process);
  });
}

void Simulation::Impl::kill_unstopped(ProcessId process) {
  if (!the_world->running(process)) return;
  note(fmt::format("{} did not stop within {}; killing it", the_world->process_name(process),
                   format_duration(stop_timeout_of(process))));
  the_world->terminate(process);
}

void Simulation::Impl::claim_name(const std::string& name) {
  PICCOLO_ASSERT(!name.empty(), "an invariant needs a name");
  PICCOLO_ASSERT(names.insert(name).second, "two invariants have the same name");
}

std::string Simulation::Impl::tell(const State& state) {
  try {
    return state ? state() : std::string();
  } catch (...) {
    return exception_text("the function that tells its state");
  }
}

void Simulation::Impl::see(std::string_view name) {
  for (Sometimes& possibility : possibilities) {
    if (possibility.name != name) continue;
    possibility.seen = true;
    depth.mark(possibility.phases);
    return;
  }
  possibilities.push_back({std::string(name), nullptr, true});
  depth.mark(possibilities.back().phases);
}

void Simulation::Impl::warn(std::string text, bool only_if_always) {
  evidence.warn({.text = std::move(text), .only_if_always = only_if_always});
}

void Simulation::Impl::misused(ProcessId process, std::string_view what) {
  fail("misuse", fmt::format("{}: {}", the_world->process_name(process), what), false, process);
}

void Simulation::Impl::scope_not_joined(ProcessId process, std::string_view what) {
  warn(fmt::format("{}: {}", the_world->process_name(process), what), false);
}

void Simulation::Impl::process_started(ProcessId process) {
  restarts.process_started(process);
  if (schedule) schedule->process_started(process);
}

// A program that ends by itself must have closed all its sockets.
void Simulation::Impl::process_ended(ProcessId process, bool killed) {
  stopping.erase(process);
  kill_times.erase(process);
  restarts.process_ended(process);
  if (killed) return output.killed(process);
  if (the_world->now() == TimePoint(the_world->time_late(process)) && phase != RunPhase::setup &&
      policy.kind != WorldKind::stress_test) {
    warn(fmt::format("{} ended as soon as it started; keep it running, so that faults can hit it",
                     the_world->process_name(process)),
         true);
  }
  if (const std::size_t open = the_world->open_sockets(process); open > 0) {
    fail("no_leak",
         fmt::format("{} ended and left {} sockets open", the_world->process_name(process), open),
         false, process);
  }
}

void Simulation::Impl::storage_begun(ProcessId process, const StorageRequest& request) {
  // Existing programs look for their files when they start.
  used_storage_ |= request.kind != StorageRequest::Kind::list;
  if (schedule) schedule->storage_begun(process, request);
}

void Simulation::Impl::reached(ProcessId process, std::string_view name) {
  see(name);
  if (schedule) schedule->reached(process, name);
}

void Simulation::Impl::program_printed(ProcessId process, std::string_view line) {
  output.printed(process, line, the_world->now());
  if (process < nodes && !output.is_client(process) && phase < RunPhase::shutdown)
    error_lines_.printed(the_world->process_name(process), line);
  if (watcher != nullptr && !is_logging()) watcher->program_printed(process, line);
  if (process >= nodes && !policy.runs_programs() && printed_checks().is_unread(line)) {
    reject(the_world->process_name(process) +
           " printed a check, but nothing reads it; link piccolo::programs");
  }
}

// A program that was asked to stop may end in any way.
void Simulation::Impl::program_exited(ProcessId process, int code) {
  has_client_succeeded_ |= code == 0 && output.is_client(process);
  if (phase != RunPhase::shutdown && !stopping.contains(process))
    output.exited(process, code, *the_world, seed);
}

void Simulation::Impl::run_failed() { verdict.note_event(*the_world); }

bool Simulation::Impl::is_awaiting_programs() const {
  return std::ranges::any_of(awaited, [this](ProcessId id) { return the_world->running(id); });
}

void Simulation::Impl::interrupt() {
  is_interrupted = true;
  the_world->interrupt();
}

void Simulation::Impl::settled() {
  if (phase == RunPhase::shutdown) {
    if (!stopped_at && !is_awaiting_programs()) interrupt();
    return;
  }
  check_invariants();
  if (is_catching_up) return;
  if (connections_) connections_->settled();
  if (phase == RunPhase::setup && set_up->is_done()) interrupt();
  for (Sometimes& possibility : possibilities) {
    if (possibility.seen || !possibility.condition ||
        !attempt("the `sometimes` condition", possibility.name, possibility.condition))
      continue;
    possibility.seen = true;
    depth.mark(possibility.phases);
  }
  if (failover_meter) failover_meter->sample(the_world->now(), depth.progress());
  if (phase == RunPhase::warm_up && is_working()) interrupt();
  if (phase == RunPhase::recovery) check_eventuals();
}

void Simulation::Impl::check_invariants() {
  is_catching_up = false;
  ++evaluations_;
  if (phase == RunPhase::faults) ++evaluations_during_faults_;
  for (const Invariant& invariant : invariants) {
    try {
      if (invariant.condition() != invariant.broken_when) continue;
    } catch (...) {
      return fail_or_rethrow("the invariant", invariant.name);
    }
    // A task that is ready may be about to restore the condition. If its process is paused, that
    // has to wait for the end of the pause, which comes with the end of the faults at the latest.
    is_catching_up = the_world->catch_up();
    if (is_catching_up) return;
    if (phase <= RunPhase::faults && the_world->has_frozen_tasks()) continue;
    fail(invariant.name, tell(invariant.state), false);
    return;
  }
}

}  // namespace piccolo::sim
