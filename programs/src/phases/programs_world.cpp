#include "programs_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

#include "checks/checks.hpp"
#include "control_run.hpp"
#include "data_loss.hpp"
#include "init_cache.hpp"
#include "launch/find_executable.hpp"
#include "line_patterns.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"
#include "program_errors.hpp"
#include "project_paths.hpp"
#include "recovery.hpp"
#include "restart_delays.hpp"
#include "set_up.hpp"
#include "stress_test.hpp"
#include "working_clients.hpp"

namespace piccolo::programs {
namespace {

using namespace std::chrono_literals;
using sim::ProgramSection;
using sim::ShellCommand;

// A section on one of its hosts.
struct Instance {
  const ProgramSection* section;
  std::string name;
  std::string host;
  std::size_t index;  // from 1
};

struct CannotStart : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Builder {
 public:
  explicit Builder(sim::Simulation& simulation)
      : sim_(simulation),
        programs_(simulation.scenario().programs),
        recovery_timeout_(simulation.scenario().recovery_timeout.value_or(60s)),
        setup_timeout_(programs_.setup_timeout.value_or(2min)),
        processes_(simulation.keep<RunProcesses>()),
        states_(simulation.keep<ProgramStates>(simulation.world())),
        patterns_(simulation.keep<LinePatterns>(simulation)),
        checks_(simulation.keep<Checks>(simulation)),
        clients_(simulation.keep<std::optional<WorkingClients>>()) {}

  // Throws CannotStart.
  void build(bool is_control) {
    const std::vector<Instance> nodes = node_instances();
    if (is_stress_test(sim_.scenario())) {
      add_stress_test(sim_, tool(nodes.front(), nodes.front().section->run, nullptr), states_);
      if (sim_.world().process_count() == 0) return;  // refused
      watch(0, *nodes.front().section);
      return checks_.add(0, Checks::Source::client);
    }
    for (const Instance& node : nodes) {
      if (node.section->init) hosts_with_init_.insert(node.host);
    }
    for (const Instance& node : nodes) add_node(node);
    for (const Instance& client : client_instances()) add_client(client);
    for (const auto& [name, host] : hosts_) use_cached_init(host, nodes);
    for (std::size_t at = 0; at < nodes.size(); ++at) add_helpers(nodes[at], processes_.nodes[at]);
    add_setup_and_final();
    for (const ProgramSection& section : programs_.nodes) name_group(section);
    sim_.keep<SetUp>(sim_, processes_, states_, setup_timeout_);
    auto& recovery = sim_.keep<Recovery>(sim_, processes_, states_, checks_, recovery_timeout_);
    const auto& traffic = sim_.keep<Traffic>(sim_.world());
    sim_.keep<ProgramErrors>(sim_, processes_, states_, traffic);
    clients_.emplace(sim_, processes_, states_, traffic, checks_);
    if (is_control)
      recovery.before_final(
          [&loss = sim_.keep<DataLoss>(sim_, processes_, checks_)] { loss.destroy(); });
  }

 private:
  std::vector<Instance> node_instances() const {
    std::vector<Instance> nodes;
    for (const ProgramSection& section : programs_.nodes) {
      const bool is_numbered = programs_.count_of(section) > 0;
      for (const std::string& host : programs_.hosts_of(section)) {
        const std::size_t index = index_of(host);
        nodes.push_back(
            {&section, section.name + (is_numbered ? std::to_string(index) : ""), host, index});
      }
    }
    return nodes;
  }

  // Those on the hosts of nodes come first. If there are more than hosts, they take them in turn.
  std::vector<Instance> client_instances() const {
    std::vector<Instance> guests;
    std::vector<Instance> others;
    for (const ProgramSection& section : programs_.clients) {
      ProgramSection counted = section;
      if (section.count == 0) counted.count = programs_.count_of(section);
      const std::vector<std::string> hosts = programs_.hosts_of(section);
      std::size_t index = 0;
      for (const std::string& name : counted.numbered_names()) {
        (section.on.empty() ? others : guests)
            .push_back({&section, name, hosts[index % hosts.size()], index + 1});
        ++index;
      }
    }
    guests.insert(guests.end(), others.begin(), others.end());
    return guests;
  }

  std::size_t index_of(const std::string& host) const {
    for (const ProgramSection& section : programs_.nodes) {
      const std::vector<std::string> names = section.numbered_names();
      const auto found = std::ranges::find(names, host);
      if (section.on.empty() && found != names.end())
        return static_cast<std::size_t>(found - names.begin()) + 1;
    }
    return 1;
  }

  void add_node(const Instance& node) {
    const auto [host, is_new] = hosts_.try_emplace(node.host);
    if (is_new) host->second = sim_.add_host(node.host);
    Program& version = sim_.keep<Program>(server(node, node.section->run));
    const ProcessId process = sim_.add_node(host->second, claim(node.name),
                                            [&version](Env& env) { return version(env); });
    watch(process, *node.section);
    if (node.section->checks) checks_.add(process, Checks::Source::client);
    processes_.nodes.push_back({.run = process, .may_panic = node.section->may_panic});
    const ShellCommand& upgrade = node.section->upgrade;
    if (!upgrade) return;
    sim_.upgradable(process,
                    [&version, &upgrade, &states = states_, process, next = server(node, upgrade)] {
                      version = next;
                      states.add(process, upgrade);
                    });
  }

  // The name of a section with a `count` leads to all its hosts, unless a host has that name.
  void name_group(const ProgramSection& section) {
    World& world = sim_.world();
    for (HostId host = 0; host < world.host_count(); ++host) {
      if (world.host_name(host) == section.name) return;
    }
    if (programs_.count_of(section) == 0) return;
    std::vector<HostId> hosts;
    for (const std::string& host : programs_.hosts_of(section)) hosts.push_back(hosts_.at(host));
    world.add_name(section.name, std::move(hosts));
  }

  Program server(const Instance& node, const ShellCommand& command) {
    posix::Executable found = find(node, command);
    found.next_start = delays_of_node(sim_.world(), recovery_timeout_);
    found.may_daemonize = true;
    // A line that is judged must not wait in a buffer that is lost when its program is stopped.
    found.line_buffered =
        node.section->never_prints || node.section->leader || node.section->checks;
    return posix::executable(std::move(found));
  }

  void add_client(const Instance& client) {
    const ProgramSection& section = *client.section;
    posix::Executable program = tool(client, section.run, nullptr);
    const auto process = static_cast<ProcessId>(sim_.world().process_count());
    program.request_ended = [&clients = clients_, process](int code) {
      if (clients) clients->request_ended(process, code);
    };
    const bool has_own_host = section.on.empty();
    if (has_own_host) {
      sim_.add_client(claim(client.name), posix::executable(std::move(program)));
    } else {
      sim_.add_client_on(hosts_.at(client.host), claim(client.name),
                         posix::executable(std::move(program)));
    }
    watch(process, section);
    // `final` waits for the clients, and one that ignores SIGTERM must not use up its time.
    const Duration stop_timeout =
        section.stop_timeout.value_or(sim_.scenario().stop_timeout.value_or(10s));
    if (programs_.final.run && stop_timeout > recovery_timeout_ / 2)
      sim_.set_stop_timeout(process, recovery_timeout_ / 2);
    checks_.add(process, Checks::Source::client);
    processes_.clients.push_back({process, section.must_succeed, section.name, has_own_host});
  }

  void use_cached_init(HostId host, const std::vector<Instance>& nodes) {
    std::vector<InitCommand> commands;
    std::vector<std::string> names;
    for (const Instance& node : nodes) {
      const ShellCommand& init = node.section->init;
      if (!init || hosts_.at(node.host) != host) continue;
      // The comment is the deprecated way to write `cache_init = false`.
      if (!node.section->cache_init || init.text.contains("# PICCOLO_SEED")) return;
      commands.push_back({init, tool(node, init, once())});
      names.push_back(node.name + "-init");
    }
    if (commands.empty()) return;
    auto programs = restore_init(sim_.world(), host, std::move(commands), setup_timeout_);
    for (std::size_t at = 0; at < programs.size(); ++at)
      cached_inits_[names[at]] = std::move(programs[at]);
  }

  void add_helpers(const Instance& node, RunProcesses::Node& to) {
    const ProgramSection& section = *node.section;
    const HostId host = hosts_.at(node.host);
    if (section.init) to.init = add_helper(host, node.name + "-init", node, section.init, once());
    if (section.ready)
      to.ready =
          add_helper(host, node.name + "-ready", node, section.ready, delays_until_success());
  }

  // They share a host, so `setup` can leave files for `final`.
  void add_setup_and_final() {
    const ProgramSection& setup = programs_.setup;
    const ProgramSection& final = programs_.final;
    if (!setup.run && !final.run) return;
    std::string name = "control";
    while (names_.contains(name)) name += "-2";
    const HostId host = sim_.add_helper_host(name);
    if (setup.run) {
      processes_.setup = add_helper(host, "setup", {&setup, name, name, 1}, setup.run, once());
      checks_.add(*processes_.setup, Checks::Source::setup);
      hosts_with_init_.insert(name);
    }
    if (final.run) {
      const auto delays = [&checks = checks_, next = delays_until_success()](int code) {
        return next(checks.must_repeat_final() ? 1 : code);
      };
      processes_.final = add_helper(host, "final", {&final, name, name, 1}, final.run, delays);
      checks_.add(*processes_.final, Checks::Source::final);
    }
  }

  ProcessId add_helper(HostId host, const std::string& name, const Instance& instance,
                       const ShellCommand& command, RestartDelay delay) {
    const auto cached = cached_inits_.find(name);
    Program program = cached != cached_inits_.end()
                          ? cached->second
                          : posix::executable(tool(instance, command, std::move(delay)));
    const ProcessId process = sim_.add_helper(host, claim(name), std::move(program));
    states_.add(process, command);
    return process;
  }

  static RestartDelay once() {
    return [](int) { return std::nullopt; };
  }

  posix::Executable tool(const Instance& instance, const ShellCommand& command,
                         RestartDelay delay) {
    posix::Executable found = find(instance, command);
    found.line_buffered = true;
    found.ends_daemons = true;
    found.next_start = std::move(delay);
    return found;
  }

  posix::Executable find(const Instance& instance, const ShellCommand& command) {
    const ProgramSection& section = *instance.section;
    CommandContext context{section.directory,
                           {"PATH=" + search_path_of(section), "PICCOLO_HOST=" + instance.host,
                            fmt::format("PICCOLO_INDEX={}", instance.index),
                            fmt::format("PICCOLO_SEED={}", sim_.world().seed())},
                           &command != &section.init && hosts_with_init_.contains(instance.host)};
    for (const ProgramSection* const from : {&programs_.setup, &section})
      std::ranges::copy(from->environment, std::back_inserter(context.variables));
    auto found = find_executable(command.text, context);
    if (!found) {
      const bool is_option = command.place.starts_with("--");
      throw CannotStart((is_option ? "" : command.place + ": ") + instance.name + ": " +
                        found.error());
    }
    found->restarts_after = 1s;
    found->may_abort = section.may_abort;
    found->children_may_crash |= section.children_may_crash;
    set_limits(instance, *found);
    Checks::prepare(*found);
    return std::move(*found);
  }

  // Nodes that share a host share its limits, whichever of them sets them.
  void set_limits(const Instance& instance, posix::Executable& program) const {
    const auto take = [&limits = program.limits](const ProgramSection& section) {
      limits.memory = std::max(limits.memory, section.memory);
      limits.disk_size = std::max(limits.disk_size, section.disk_size);
      if (section.processes > limits.processes) limits.processes = section.processes;
    };
    take(*instance.section);
    for (const ProgramSection& node : programs_.nodes) {
      if (std::ranges::count(programs_.hosts_of(node), instance.host) > 0) take(node);
    }
    const ProgramSection& top = programs_.setup;
    if (!program.limits.memory) program.limits.memory = top.memory;
    if (!program.limits.disk_size) program.limits.disk_size = top.disk_size;
    if (!program.limits.processes) program.limits.processes = top.processes;
  }

  void watch(ProcessId process, const ProgramSection& section) {
    states_.add(process, section.run);
    patterns_.add(process, section);
    if (section.stop_timeout) sim_.set_stop_timeout(process, *section.stop_timeout);
  }

  std::string claim(std::string name) {
    if (names_.insert(name).second) return name;
    throw CannotStart(fmt::format("two programs are called `{}`; rename the node or client", name));
  }

  sim::Simulation& sim_;
  const sim::Programs& programs_;
  const Duration recovery_timeout_;
  const Duration setup_timeout_;
  RunProcesses& processes_;
  ProgramStates& states_;
  LinePatterns& patterns_;
  Checks& checks_;
  std::optional<WorkingClients>& clients_;  // once all processes exist
  std::map<std::string, HostId> hosts_;     // of nodes
  std::set<std::string> hosts_with_init_;
  std::map<std::string, Program> cached_inits_;  // by the name of the process
  std::set<std::string> names_;
};

void build(sim::Simulation& sim, bool is_control) {
  const sim::Scenario& scenario = sim.scenario();
  if (scenario.programs.nodes.empty() && scenario.repro)
    return sim.refuse("the repro file has no programs; add `--node NAME=COMMAND`, and the clients");
  if (scenario.programs.nodes.empty()) {
    return sim.refuse(
        "there is no program to test; describe one as `[node.NAME]` in piccolo.toml, which "
        "`piccolo run init` writes, or with `--node NAME=COMMAND`");
  }
  try {
    Builder(sim).build(is_control);
  } catch (const CannotStart& error) {
    sim.refuse(error.what());
  }
}

}  // namespace

void ProgramsExtension::test_checks(const sim::WorldDescription& world,
                                    const sim::Scenario& scenario,
                                    const sim::CampaignOptions& options,
                                    sim::RunTotals& totals) const {
  run_tests_undisturbed(world, scenario, options, totals);
  sim::WorldDescription control = world;
  control.build = [](sim::Simulation& sim) { build(sim, true); };
  run_control(control, scenario, options, totals);
}

std::string ProgramsExtension::explain_failures(const sim::WorldDescription& world,
                                                const sim::Scenario& scenario,
                                                const sim::CampaignOptions& options) const {
  return is_stress_test(scenario) ? explain_broken_test(world, scenario, options) : "";
}

sim::WorldDescription programs_world(const ProgramsExtension& extension) {
  sim::WorldDescription world;
  world.name = "programs";
  world.about = "the programs of piccolo.toml, or of --node and --client";
  world.storage = true;
  world.extension = &extension;
  world.build = [](sim::Simulation& sim) { build(sim, false); };
  return world;
}

}  // namespace piccolo::programs
