#include "piccolo/sim/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "faults/network_faults.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/sim/detail/network_shape.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {
namespace {

// A function that fails the run instead of throwing, and then returns a default value.
template <class Value>
std::function<Value()> caught(Simulation::Impl& simulation, std::string source,
                              std::function<Value()> function) {
  return [&simulation, source = std::move(source), function = std::move(function)] {
    return simulation.attempt(source, {}, function);
  };
}

}  // namespace

const Scenario& Simulation::scenario() const noexcept {
  impl_.has_shown_faults = impl_.policy.has_user_code();
  return impl_.scenario;
}
const Parameters& Simulation::parameters() const noexcept { return impl_.scenario.parameters; }
Duration Simulation::duration() const noexcept {
  impl_.has_shown_duration = true;
  return *impl_.scenario.duration;
}
const Random& Simulation::random() const noexcept { return impl_.random; }
bool Simulation::hosts_are_named() const noexcept {
  const Scenario& scenario = impl_.scenario;
  return !scenario.layout_drawn && (scenario.listed.has_value() || !scenario.links.empty());
}

std::vector<LinkOptions> Simulation::links() const {
  std::vector<LinkOptions> all{impl_.scenario.link.value_or(impl_.options.link)};
  for (const LinkRule& rule : impl_.scenario.links) all.push_back(rule.options);
  return all;
}

void Simulation::refuse(std::string why) { impl_.refusal = std::move(why); }

WorldOptions& Simulation::options() noexcept {
  PICCOLO_ASSERT(!impl_.the_world, "set the options before you add the first host");
  return impl_.options;
}

World& Simulation::world() { return impl_.world(); }

HostId Simulation::add_host(std::string name) {
  PICCOLO_ASSERT(impl_.processes.size() == impl_.nodes, "add all hosts before the first client");
  const HostId host = world().add_host(std::move(name));
  impl_.hosts.push_back(host);
  const bool chosen = impl_.scenario.usual_kernels || impl_.options.tcp != TcpOptions();
  TcpOptions tcp = chosen ? impl_.options.tcp : draw_tcp(Random(impl_.seed).child("kernel", host));
  if (impl_.is_network_calm()) tcp = with_fast_timers(tcp);
  world().set_tcp(host, tcp);
  if (is_logging()) note(fmt::format("{}: {}", world().host_name(host), describe(tcp)));
  if (!impl_.scenario.storage && !impl_.scenario.disk) return host;
  const DiskOptions disk =
      impl_.scenario.disk.value_or(draw_disk(Random(impl_.seed).child("disk", host)));
  world().set_disk(host, disk);
  impl_.slowest_sync = std::max(impl_.slowest_sync, disk.sync);
  if (is_logging()) note(fmt::format("{}: {}", world().host_name(host), describe(disk)));
  return host;
}

ProcessId Simulation::add_node(HostId host, std::string name, Program program) {
  PICCOLO_ASSERT(impl_.processes.size() == impl_.nodes, "add all nodes before the first client");
  PICCOLO_ASSERT(impl_.cast.actions.empty(),
                 "add all nodes and clients before `add_reloads` or `add_action`");
  const ProcessId process = world().add_process(host, std::move(name), std::move(program));
  impl_.processes.push_back(process);
  ++impl_.nodes;
  return process;
}

ProcessId Simulation::add_client(std::string name, Program program) {
  PICCOLO_ASSERT(impl_.helpers.empty() && impl_.helper_hosts == 0,
                 "add all clients before the first helper");
  const HostId host = world().add_host(name);
  const ProcessId process = world().add_process(host, std::move(name), std::move(program));
  impl_.processes.push_back(process);
  impl_.output.add_client(process);
  return process;
}

ProcessId Simulation::add_client_on(HostId host, std::string name, Program program) {
  const ProcessId process = add_node(host, std::move(name), std::move(program));
  impl_.output.add_client(process);
  return process;
}

ProcessId Simulation::add_helper(HostId host, std::string name, Program program) {
  const ProcessId process = world().add_process(host, std::move(name), std::move(program));
  world().disable_autostart(process);
  impl_.helpers.push_back(process);
  impl_.output.add_helper(process);
  return process;
}

piccolo::detail::RunFacts& Simulation::facts() noexcept { return impl_.facts; }

HostId Simulation::add_helper_host(std::string name) {
  const HostId host = world().add_host(std::move(name));
  ++impl_.helper_hosts;
  const LinkOptions fast =
      LatencyModel{LatencyModel::Shape::constant, std::chrono::microseconds(100), Duration(0)};
  for (HostId other = 0; other < host; ++other) {
    world().set_link(host, other, fast);
    world().set_link(other, host, fast);
  }
  return host;
}

void Simulation::set_up(Duration within, std::function<void()> begin, Condition is_done,
                        State state) {
  PICCOLO_ASSERT(begin != nullptr && is_done != nullptr, "a setup needs an action and a condition");
  PICCOLO_ASSERT(!impl_.set_up, "a world has only one setup");
  world().begin_set_up();
  impl_.set_up = {within, caught(impl_, "the action of `set_up`", std::move(begin)),
                  caught(impl_, "the condition of `set_up`", std::move(is_done)), std::move(state)};
}

bool Simulation::is_setting_up() const noexcept { return impl_.phase == RunPhase::setup; }

void Simulation::keep_object(std::shared_ptr<void> object) {
  impl_.kept.push_back(std::move(object));
}

void Simulation::destructor_threw() {
  if (impl_.late_exception->empty())
    *impl_.late_exception = exception_text("the destructor of an object of `keep`");
}

void Simulation::allow_real_files() noexcept { impl_.guard.allow(RealCall::Kind::file); }
void Simulation::allow_real_sockets() noexcept { impl_.guard.allow(RealCall::Kind::socket); }
void Simulation::allow_real_threads() noexcept { impl_.guard.allow(RealCall::Kind::thread); }

void Simulation::role(std::string name, std::function<std::vector<ProcessId>()> holders) {
  PICCOLO_ASSERT(holders != nullptr, "a role needs a function that returns its holders");
  holders = caught(impl_, fmt::format("the role `{}`", name), std::move(holders));
  impl_.cast.roles.push_back({std::move(name), std::move(holders)});
}

void Simulation::progress(std::function<std::uint64_t()> count) {
  PICCOLO_ASSERT(count != nullptr, "progress needs a function that returns its count");
  PICCOLO_ASSERT(!impl_.depth.has_measure(), "a world has only one measure of progress");
  count = caught(impl_, "the function of `progress`", std::move(count));
  if (!impl_.policy.runs_programs()) {
    require_in_some_run(
        "the system never made progress; `replay` shows why, or check `Simulation::progress`",
        [count] { return count() > 0; });
  }
  impl_.depth.measure_by(std::move(count));
}

void Simulation::upgradable(ProcessId node, std::function<void()> switch_version) {
  PICCOLO_ASSERT(node < impl_.nodes, "only a node can be upgraded");
  PICCOLO_ASSERT(switch_version != nullptr,
                 "an upgrade needs a function that switches the version");
  impl_.cast.upgrades[node] =
      caught(impl_, "the function of `upgradable`", std::move(switch_version));
}

void Simulation::add_action(ProcessId node, ProcessId helper) {
  PICCOLO_ASSERT(node < impl_.nodes, "only a node can have actions");
  PICCOLO_ASSERT(std::ranges::count(impl_.helpers, helper) > 0, "an action must be a helper");
  impl_.cast.actions[node].push_back(helper);
}

void Simulation::always(std::string name, Condition holds, State state) {
  PICCOLO_ASSERT(holds != nullptr, "an invariant needs a condition");
  impl_.claim_name(name);
  impl_.invariants.push_back({std::move(name), std::move(holds), std::move(state), false});
}

void Simulation::never(std::string name, Condition happens, State state) {
  PICCOLO_ASSERT(happens != nullptr, "an invariant needs a condition");
  impl_.claim_name(name);
  impl_.invariants.push_back({std::move(name), std::move(happens), std::move(state), true});
}

void Simulation::eventually(std::string name, Duration within, Condition comes_true, State state) {
  PICCOLO_ASSERT(comes_true != nullptr, "an invariant needs a condition");
  PICCOLO_ASSERT(within.count() > 0, "an `eventually` condition needs a time limit above 0");
  impl_.claim_name(name);
  within = impl_.scenario.recovery_timeout.value_or(within);
  impl_.eventuals.push_back({std::move(name), within, std::move(comes_true), std::move(state)});
}

void Simulation::sometimes(std::string name, Condition happens) {
  impl_.claim_name(name);
  impl_.possibilities.push_back({std::move(name), std::move(happens)});
}

void Simulation::require_in_some_run(std::string complaint, Condition is_met) {
  PICCOLO_ASSERT(is_met != nullptr, "a requirement needs a condition");
  impl_.evidence.require_in_some_run({std::move(complaint)}, std::move(is_met));
}

void Simulation::expect_in_some_run(std::string warning, Condition is_met) {
  PICCOLO_ASSERT(is_met != nullptr, "a requirement needs a condition");
  impl_.evidence.require_in_some_run({.complaint = std::move(warning), .is_advisory = true},
                                     std::move(is_met));
}

void Simulation::violated_since(TimePoint cause_at, std::string_view invariant,
                                std::string detail) {
  impl_.fail_check(invariant, std::move(detail), cause_at);
}

void Simulation::name_value(std::string_view invariant, std::string value) {
  impl_.verdict.name_value(world(), invariant, std::move(value));
}

void Simulation::timed_out(std::string_view invariant, std::string detail) {
  impl_.fail(invariant, std::move(detail), true);
}

void Simulation::evaluated(std::string_view check, std::uint64_t times,
                           std::uint64_t during_faults) {
  impl_.evidence.evaluated(check, times, during_faults);
}

void Simulation::counts_itself(std::string invariant) {
  impl_.uncounted.insert(std::move(invariant));
}

void Simulation::depends_on_timing(ProcessId process) noexcept {
  impl_.activity.set_pausable(process, false);
}

void Simulation::ceases_to_depend_on_timing(ProcessId process) noexcept {
  impl_.activity.set_pausable(process, true);
}

void Simulation::group_by_name(std::string invariant) {
  impl_.verdict.group_by_name(std::move(invariant));
}

void Simulation::known_alias(std::string text, std::string alias) {
  impl_.verdict.known_alias(std::move(text), std::move(alias));
}

void Simulation::at_end(std::string name, std::function<std::string()> complaint) {
  PICCOLO_ASSERT(complaint != nullptr, "an invariant needs a check");
  impl_.claim_name(name);
  impl_.end_checks.push_back({std::move(name), std::move(complaint)});
}

void Simulation::limit_sockets(ProcessId process, std::size_t most) {
  World& of = world();
  always(
      "sockets of " + of.process_name(process),
      [&of, process, most] { return of.open_sockets(process) <= most; },
      [&of, process, most] {
        return fmt::format("it holds {} sockets, more than {}", of.open_sockets(process), most);
      });
}

void Simulation::precondition(std::string invariant) {
  impl_.verdict.precondition(std::move(invariant));
}

void Simulation::violated(std::string_view invariant, std::string detail) {
  impl_.fail_check(invariant, std::move(detail));
}

void Simulation::reject(std::string why) { impl_.reject(std::move(why)); }

void Simulation::core_of(std::size_t hosts_min) {
  PICCOLO_ASSERT(hosts_min > 0, "a healthy subset needs at least one host");
  impl_.core_min = hosts_min;
}

bool Simulation::in_core(HostId host) const noexcept {
  return !impl_.core || impl_.core->contains(host);
}

bool Simulation::healed() const noexcept { return impl_.phase >= RunPhase::recovery; }

Duration Simulation::paused(ProcessId process, TimePoint since) const {
  const TimePoint now = impl_.the_world->now();
  Duration sum{0};
  for (const PauseSpan& pause : impl_.pauses) {
    if (pause.process != process) continue;
    sum += std::max(std::min(pause.until, now) - std::max(pause.from, since), Duration(0));
    since = std::max(since, pause.until);  // a suspension can overlap a pause
  }
  return sum;
}

void Simulation::at_heal(std::function<void()> action) {
  impl_.heal_actions.push_back(caught(impl_, "an action of `at_heal`", std::move(action)));
}

void Simulation::set_workers(unsigned workers, Duration longest_job) {
  world().set_workers(workers, longest_job);
}

void Simulation::set_stop_patience(Duration patience) noexcept { impl_.stop_patience = patience; }

void Simulation::set_stop_timeout(ProcessId process, Duration timeout) {
  impl_.stop_timeouts[process] = timeout;
}

void Simulation::stop(ProcessId process) { impl_.stop(process); }

void Simulation::counter(std::string name, std::function<std::uint64_t()> value) {
  PICCOLO_ASSERT(value != nullptr, "a counter needs a function that returns its value");
  impl_.evidence.counter(std::move(name), std::move(value));
}

void Simulation::export_operations(const std::vector<ClientOperation>& operations) noexcept {
  impl_.operations = &operations;
}

void Simulation::describe_messages(std::function<std::string(std::string_view)> text,
                                   std::uint16_t port) {
  PICCOLO_ASSERT(text != nullptr, "describe_messages needs a function that returns the text");
  impl_.describers.push_back({std::move(text), port});
}

void Simulation::warn(std::string text) { impl_.warn(std::move(text), false); }

void Simulation::warn_with_seed(std::string text) {
  impl_.evidence.warn({.text = std::move(text), .seed = impl_.seed});
}

void Simulation::hint(State line) { impl_.hints.push_back(std::move(line)); }

void Simulation::remark(std::function<std::string()> text) {
  PICCOLO_ASSERT(text != nullptr, "a remark needs a function that returns its text");
  impl_.evidence.remark(std::move(text));
}

void Simulation::observe(std::string name, std::function<std::string()> value) {
  PICCOLO_ASSERT(value != nullptr, "an observation needs a function that returns its value");
  impl_.evidence.observe(std::move(name), std::move(value));
}

bool Simulation::is_logging() const noexcept { return impl_.is_logging(); }

void Simulation::note(std::string_view text) const { impl_.note(text); }

}  // namespace piccolo::sim
