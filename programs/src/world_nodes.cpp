#include "world_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "health/world_exits.hpp"
#include "phases/restart_delays.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/programs.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {
namespace {

thread_local WorldNodes* newest_nodes = nullptr;

WorldNodes& nodes_of_world(sim::Simulation& simulation) {
  WorldNodes* const existing = WorldNodes::of(simulation);
  return existing != nullptr ? *existing : simulation.keep<WorldNodes>(simulation);
}

}  // namespace

WorldNodes::WorldNodes(sim::Simulation& simulation) : simulation_(simulation) {
  simulation_.world().add_observer(*this);
  newest_nodes = this;
}

WorldNodes::~WorldNodes() {
  if (newest_nodes == this) newest_nodes = nullptr;
}

WorldNodes* WorldNodes::of(const sim::Simulation& simulation) noexcept {
  const bool is_same = newest_nodes != nullptr && &newest_nodes->simulation_ == &simulation;
  return is_same ? newest_nodes : nullptr;
}

void WorldNodes::add(ProcessId node, const sim::ProgramSection& section, bool must_keep_running) {
  patterns_.add(node, section);
  processes_.nodes.push_back({node, &section});
  if (must_keep_running) must_keep_running_.insert(node);
}

// After the faults, the default delay grows, because a node may fail for the whole recovery.
void WorldNodes::wait_for(ProcessId node, posix::Executable ready) {
  const Duration delay = ready.restarts_after.value_or(std::chrono::milliseconds(100));
  ready.next_start = [this, delay, grows = !ready.restarts_after,
                      next = delays_until_success()](int code) {
    if (grows && simulation_.healed()) return next(code);
    return code == 0 ? std::nullopt : std::optional(delay);
  };
  ready.restarts_after = delay;
  ready_.push_back({std::move(ready), node});
}

void WorldNodes::set_setup(posix::Executable command, Duration within) {
  PICCOLO_ASSERT(!setup_, "a world has only one `add_setup`; let it do all the steps");
  command.restarts_after.reset();
  setup_ = {std::move(command)};
  within_ = within;
}

void WorldNodes::finish(std::size_t nodes, Checks& checks) {
  add_set_up(nodes, checks);
  if (!processes_.nodes.empty()) add_judges();
}

void WorldNodes::add_judges() {
  using enum NodeRecovery::Duty;
  auto& states = simulation_.keep<ProgramStates>(simulation_);
  for (RunProcesses::Node& node : processes_.nodes) {
    if (const auto step = std::ranges::find(ready_, node.run, &Step::node); step != ready_.end()) {
      node.ready = step->process;
      states.add(step->process, {});
    }
    states.add(node.run, {});
    states.set_restart(node.run, sim::ProgramSection::Restart::always, node.ready.has_value());
  }
  recovery_ =
      &simulation_.keep<NodeRecovery>(simulation_, processes_.nodes, states,
                                      simulation_.facts().recovery_timeout, NodeRecovery::Rest());
  for (const RunProcesses::Node& node : processes_.nodes) {
    if (!must_keep_running_.contains(node.run)) recovery_->lower_duty(node.run, should_stay_up);
  }
  // A node that exits without any fault has got its warning, so the run need not wait for it.
  simulation_.keep<WorldExits>(
      simulation_, processes_, states, must_keep_running_,
      [this](ProcessId node) { recovery_->lower_duty(node, becomes_ready); });
  simulation_.at_heal([this] { begin_recovery(); });
}

// The clients keep running, because the world's conditions need them. But they can occupy all
// threads of a server, so that `ready` is never answered. `piccolo run` has stopped them by then.
void WorldNodes::begin_recovery() {
  recovery_->begin();
  for (const RunProcesses::Node& node : processes_.nodes) exempt_if_left_down(node.run);
  if (ready_.empty()) return;
  World& world = simulation_.world();
  for (const int quarters : {1, 2, 3}) {
    world.at(world.now() + quarters * simulation_.facts().recovery_timeout / 4, [this] {
      if (!recovery_->are_ready()) simulation_.facts().release_clients();
    });
  }
}

// If the world has switched the host off, its `ready` command has ended too.
void WorldNodes::process_started(ProcessId process) {
  if (taken_down_.erase(process) == 0 || recovery_ == nullptr || !simulation_.healed()) return;
  World& world = simulation_.world();
  world.at(world.now(), [this, process] { recovery_->ask_again(process); });
}

void WorldNodes::process_ended(ProcessId process, bool killed) {
  if (killed) taken_down_.insert(process);
  const bool is_node = std::ranges::count(processes_.nodes, process, &RunProcesses::Node::run) > 0;
  if (is_node && simulation_.healed()) exempt_if_left_down(process);
}

// All faults end with a restart. So if a node that was killed or stopped is still gone some seconds
// later, the world has taken it down on purpose, for example to test a failover.
void WorldNodes::exempt_if_left_down(ProcessId node) {
  World& world = simulation_.world();
  const auto is_left_down = [this, &world, node] {
    return taken_down_.contains(node) && !world.running(node);
  };
  if (!taken_down_.contains(node)) return;
  const Duration wait =
      std::min<Duration>(std::chrono::seconds(5), simulation_.facts().recovery_timeout / 2);
  world.at(world.now() + wait, [this, is_left_down, node] {
    if (is_left_down()) recovery_->lower_duty(node, NodeRecovery::Duty::none);
  });
}

void WorldNodes::add_set_up(std::size_t nodes, Checks& checks) {
  if (ready_.empty() && !setup_) return;
  World& world = simulation_.world();
  for (Step& each : ready_) {
    each.process = simulation_.add_helper(world.process_host(each.node),
                                          world.process_name(each.node) + "-ready",
                                          posix::executable(each.command));
  }
  if (setup_) {
    setup_->process = simulation_.add_helper(simulation_.add_helper_host("setup"), "setup",
                                             checked(simulation_, setup_->command));
    checks.add(setup_->process, Checks::Source::setup);
  }
  const auto begin = [this, &world, nodes] {
    for (ProcessId node = 0; node < nodes; ++node) world.start(node);
    for (const Step& each : ready_) world.start(each.process);
    if (setup_ && ready_.empty()) world.start(setup_->process);
  };
  simulation_.set_up(
      within_, begin, [this] { return setup_ ? setup_->exit_code == 0 : are_all_ready(); },
      [this] { return describe_wait(); });
}

void WorldNodes::program_exited(ProcessId process, int code) {
  if (!simulation_.is_setting_up()) return;
  if (setup_ && process == setup_->process) {
    setup_->exit_code = code;
    if (code != 0)
      simulation_.reject(
          fmt::format("the command of `add_setup` failed with exit code {}; "
                      "`replay` shows its output",
                      code));
  }
  const auto found = std::ranges::find(ready_, process, &Step::process);
  if (found == ready_.end()) return;
  found->exit_code = code;
  // The code of another program is running here, so the start needs an action.
  World& world = simulation_.world();
  if (setup_ && are_all_ready())
    world.at(TimePoint(), [&world, setup = setup_->process] { world.start(setup); });
}

bool WorldNodes::are_all_ready() const {
  return std::ranges::all_of(ready_, [](const Step& each) { return each.exit_code == 0; });
}

std::string WorldNodes::describe_wait() const {
  for (const Step& each : ready_) {
    if (each.exit_code == 0) continue;
    return fmt::format(
        "{} was not ready within {}: its `ready` command {}; `replay` shows the output",
        simulation_.world().process_name(each.node), format_duration(within_),
        each.exit_code ? fmt::format("last exited with {}", *each.exit_code) : "never exited");
  }
  return fmt::format("the command of `add_setup` did not finish within {}; pass a longer time",
                     format_duration(within_));
}

ProcessId add_node(sim::Simulation& simulation, HostId host, std::string name, Command command,
                   const NodeOptions& options) {
  const auto pattern_of = [&](std::string_view option, const std::string& text) {
    std::optional<Pattern> pattern;
    if (text.empty()) return pattern;
    auto parsed = Pattern::parse(text);
    if (parsed) pattern = std::move(*parsed);
    if (!parsed) simulation.refuse(fmt::format("{}: `{}`: {}", name, option, parsed.error()));
    return pattern;
  };
  auto& section = simulation.keep<sim::ProgramSection>();
  section.never_prints = pattern_of("never_prints", options.never_prints);
  section.leader = pattern_of("leader", options.leader);
  posix::Executable& server = command.executable;
  server.restarts_after = server.restarts_after.value_or(std::chrono::seconds(1));
  server.line_buffered |= section.never_prints || section.leader;
  const ProcessId node =
      simulation.add_node(host, std::move(name),
                          options.checks ? checked(simulation, server) : posix::executable(server));
  WorldNodes& nodes = nodes_of_world(simulation);
  nodes.add(node, section, options.must_keep_running);
  if (options.ready) nodes.wait_for(node, options.ready->executable);
  return node;
}

void add_setup(sim::Simulation& simulation, Command command, Duration within) {
  nodes_of_world(simulation).set_setup(std::move(command.executable), within);
}

}  // namespace piccolo::programs
