#include "set_up.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/net_sim/disk_image.hpp"

namespace piccolo::programs {

SetUp::SetUp(sim::Simulation& simulation, const RunProcesses& processes,
             const ProgramStates& states, Duration timeout)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(processes),
      states_(states),
      timeout_(timeout) {
  for (HostId host = 0; host < world_.host_count(); ++host) {
    for (const auto* const group : {&processes.nodes, &processes.companions}) {
      for (const RunProcesses::Node& node : *group) {
        if (world_.process_host(node.run) == host) steps_.push_back({&node, host});
      }
    }
  }
  const auto takes_time = [](const RunProcesses::Node& node) {
    return node.init || node.ready || !node.section->depends_on.empty();
  };
  if (!processes.setup && processes.companions.empty() &&
      std::ranges::none_of(processes.nodes, takes_time))
    return;
  world_.add_observer(*this);
  simulation_.set_up(
      timeout, [this] { advance(); }, [this] { return is_done_; },
      [this] { return explain_timeout(); });
}

void SetUp::program_exited(ProcessId process, int code) {
  if (is_done_) return;
  if (code == exit_not_found || states_.of(process).lacks_program()) return reject_exit(process);
  if (process == processes_.setup) return code == 0 ? finish() : reject_exit(process);
  for (Step& step : steps_) {
    const RunProcesses::Node& node = *step.node;
    if (process == node.run) return node_exited(step, code);
    if (process == node.init)
      return code == 0 ? reach(step, Stage::initialised) : reject_exit(process);
    if (process == node.ready && code == 0) return reach(step, Stage::ready);
  }
}

void SetUp::node_exited(Step& step, int code) {
  const RunProcesses::Node& node = *step.node;
  const ProgramState& program = states_.of(node.run);
  if (code != 0) {
    const bool is_repeated = node.section->job
                                 ? node.section->restart == sim::ProgramSection::Restart::on_failure
                                 : !program.is_held;
    if (!is_repeated) reject_exit(node.run);
    return;
  }
  if (node.section->job) return reach(step, Stage::ready);
  if (!program.is_held) return;
  simulation_.reject(fmt::format(
      "{} ended on {} during setup, with exit code {}; fix it, or set `job = true` and `ready = "
      "\"none\"` if it should run once",
      program.describe_command(), world_.host_name(step.host), program.describe_exit()));
}

// Programs start in actions, because the code of another one is running here.
void SetUp::reach(Step& step, Stage stage) {
  const bool has_left_files = stage == Stage::initialised || step.node->section->job;
  if (!has_left_files) {
    step.stage = stage;
    const auto is_waiting = [](const Step& each) { return each.stage == Stage::waiting; };
    if (!are_all_ready() && std::ranges::none_of(steps_, is_waiting)) return;
  }
  world_.at(TimePoint(), [this, &step, stage, has_left_files] {
    if (has_left_files) make_durable(world_, step.host);
    step.stage = stage;
    advance();
  });
}

void SetUp::advance() {
  for (std::size_t at = 0; at < steps_.size();) at = advance(steps_[at]) ? 0 : at + 1;
  if (is_done_ || !are_all_ready()) return;
  if (processes_.setup) return world_.start(*processes_.setup);
  finish();
}

// Returns whether it has changed its stage.
bool SetUp::advance(Step& step) {
  const RunProcesses::Node& node = *step.node;
  const auto on_its_host = [&](const auto& is_true) {
    return std::ranges::any_of(
        steps_, [&](const Step& each) { return each.host == step.host && is_true(each); });
  };
  if (step.stage == Stage::waiting) {
    const auto runs_init = [](const Step& each) { return each.stage == Stage::initialising; };
    if (!are_dependencies_met(step) || (node.init && on_its_host(runs_init))) return false;
    step.stage = node.init ? Stage::initialising : Stage::initialised;
    if (node.init) world_.start(*node.init);
    return true;
  }
  const auto has_init_to_run = [this](const Step& each) {
    return each.node->init && each.stage < Stage::initialised && are_dependencies_met(each);
  };
  if (step.stage != Stage::initialised || on_its_host(has_init_to_run)) return false;
  world_.start(node.run);
  if (node.ready) world_.start(*node.ready);
  step.stage = node.ready || node.section->job ? Stage::started : Stage::ready;
  return true;
}

bool SetUp::are_dependencies_met(const Step& step) const {
  return std::ranges::all_of(step.node->section->depends_on, [this](const auto& dependency) {
    const Stage wanted = dependency.waits_for_ready ? Stage::ready : Stage::started;
    return std::ranges::all_of(steps_, [&](const Step& each) {
      return each.node->section->name != dependency.node || each.stage >= wanted;
    });
  });
}

bool SetUp::are_all_ready() const {
  return std::ranges::all_of(steps_, [](const Step& each) { return each.stage == Stage::ready; });
}

void SetUp::finish() {
  is_done_ = true;
  if (when_done_) world_.at(TimePoint(), when_done_);
}

void SetUp::reject_exit(ProcessId process) {
  const ProgramState& program = states_.of(process);
  const bool may_be_early =
      process == processes_.setup && std::ranges::none_of(processes_.nodes, [](const auto& node) {
        return node.ready.has_value();
      });
  std::string_view fix = "fix the command";
  if (may_be_early) fix = "fix it, or give the nodes a `ready` command so that it waits for them";
  for (const Step& step : steps_) {
    const bool may_lack_server = program.last_exit && program.last_exit->code != exit_not_found;
    if (step.node->run == process && may_lack_server && !program.lacks_program())
      fix = "fix it, or let its `depends_on` wait until what it needs is `ready`";
  }
  simulation_.reject(
      fmt::format("{} failed on {} during setup, with exit code {}; {}", program.describe_command(),
                  world_.host_name(world_.process_host(process)), program.describe_exit(), fix));
}

// A node that fails is the likely cause of a `ready` that does.
std::string SetUp::explain_timeout() const {
  const std::string within = format_duration(timeout_);
  for (const Step& step : steps_) {
    const RunProcesses::Node& node = *step.node;
    const ProgramState& program = states_.of(node.run);
    if (!program.has_failed() || (program.running_since && program.starts <= 2)) continue;
    return fmt::format("{} keeps failing on {} during setup, with exit code {}; fix the command",
                       program.describe_command(), world_.host_name(world_.process_host(node.run)),
                       program.describe_exit());
  }
  ProcessId late = processes_.setup.value_or(0);
  for (const Stage stage : {Stage::started, Stage::initialising}) {
    const auto step = std::ranges::find(steps_, stage, &Step::stage);
    if (step == steps_.end()) continue;
    late =
        (stage == Stage::started ? step->node->ready : step->node->init).value_or(step->node->run);
  }
  const ProgramState& program = states_.of(late);
  return fmt::format("{} did not succeed on {} within {}: {}; fix it, or raise `setup_timeout`",
                     program.describe_command(), world_.host_name(world_.process_host(late)),
                     within,
                     program.has_failed() ? "its last exit code was " + program.describe_exit()
                                          : "it has not exited");
}

}  // namespace piccolo::programs
