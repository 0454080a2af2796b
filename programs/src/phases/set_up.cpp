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
  bool is_needed = processes.setup.has_value();
  for (const RunProcesses::Node& node : processes.nodes) {
    auto& of_host = inits_[world_.process_host(node.run)];
    if (node.init) of_host.push_back(*node.init);
    if (node.ready) awaited_.insert(*node.ready);
    is_needed = is_needed || node.init || node.ready;
  }
  if (!is_needed) return;
  world_.add_observer(*this);
  const auto begin = [this] {
    for (HostId host = 0; host < world_.host_count(); ++host) {
      if (inits_.contains(host)) advance_host(host);
    }
  };
  simulation_.set_up(
      timeout, begin, [this] { return is_done_; }, [this] { return explain_timeout(); });
}

// Programs start in actions, because the code of another one is running here.
void SetUp::program_exited(ProcessId process, int code) {
  if (is_done_) return;
  const HostId host = world_.process_host(process);
  const bool is_init = inits_.contains(host);
  const bool runs_once = is_init || process == processes_.setup;
  if (code == exit_not_found || states_.of(process).lacks_program() || (runs_once && code != 0))
    return reject_exit(process);
  if (code != 0) return;
  if (is_init) {
    inits_[host].pop_front();
    world_.at(TimePoint(), [this, host] {
      make_durable(world_, host);
      advance_host(host);
    });
  } else if (process == processes_.setup) {
    is_done_ = true;
  } else if (awaited_.erase(process) > 0 && awaited_.empty()) {
    world_.at(TimePoint(), [this] { advance(); });
  }
}

void SetUp::advance_host(HostId host) {
  if (const auto& left = inits_[host]; !left.empty()) return world_.start(left.front());
  inits_.erase(host);
  for (const RunProcesses::Node& node : processes_.nodes) {
    if (world_.process_host(node.run) != host) continue;
    world_.start(node.run);
    if (node.ready) world_.start(*node.ready);
  }
  advance();
}

void SetUp::advance() {
  if (!inits_.empty() || !awaited_.empty()) return;
  if (processes_.setup) return world_.start(*processes_.setup);
  is_done_ = true;
}

void SetUp::reject_exit(ProcessId process) {
  const ProgramState& program = states_.of(process);
  const bool may_be_early =
      process == processes_.setup && std::ranges::none_of(processes_.nodes, [](const auto& node) {
        return node.ready.has_value();
      });
  simulation_.reject(fmt::format(
      "{} failed on {} during setup, with exit code {}; {}", program.describe_command(),
      world_.host_name(world_.process_host(process)), program.describe_exit(),
      may_be_early ? "fix it, or give the nodes a `ready` command so that it waits for them"
                   : "fix the command"));
}

// A node that fails is the likely cause of a `ready` that does.
std::string SetUp::explain_timeout() const {
  const std::string within = format_duration(timeout_);
  for (const RunProcesses::Node& node : processes_.nodes) {
    const ProgramState& program = states_.of(node.run);
    if (!program.has_failed() || (program.running_since && program.starts <= 2)) continue;
    return fmt::format("{} keeps failing on {} during setup, with exit code {}; fix the command",
                       program.describe_command(), world_.host_name(world_.process_host(node.run)),
                       program.describe_exit());
  }
  ProcessId late = processes_.setup.value_or(0);
  if (!awaited_.empty()) late = *awaited_.begin();
  if (!inits_.empty()) late = inits_.begin()->second.front();
  const ProgramState& program = states_.of(late);
  return fmt::format("{} did not succeed on {} within {}: {}; fix it, or raise `setup_timeout`",
                     program.describe_command(), world_.host_name(world_.process_host(late)),
                     within,
                     program.has_failed() ? "its last exit code was " + program.describe_exit()
                                          : "it has not exited");
}

}  // namespace piccolo::programs
