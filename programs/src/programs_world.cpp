#include "programs_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "antithesis/quiet_periods.hpp"
#include "antithesis/test_composer.hpp"
#include "antithesis/test_plan.hpp"
#include "checks/checks.hpp"
#include "health/certificate_dates.hpp"
#include "health/client_advice.hpp"
#include "health/client_errors.hpp"
#include "health/dropped_requests.hpp"
#include "health/own_exits.hpp"
#include "health/program_errors.hpp"
#include "health/unanswered_requests.hpp"
#include "health/working_clients.hpp"
#include "output/line_patterns.hpp"
#include "phases/actions.hpp"
#include "phases/client_setup.hpp"
#include "phases/commands.hpp"
#include "phases/control_kinds.hpp"
#include "phases/first_start.hpp"
#include "phases/host_names.hpp"
#include "phases/image_defaults.hpp"
#include "phases/init_trial.hpp"
#include "phases/recovery.hpp"
#include "phases/recreation.hpp"
#include "phases/restart_delays.hpp"
#include "phases/set_up.hpp"
#include "phases/shared_mounts.hpp"
#include "phases/start_up.hpp"
#include "phases/stress_test.hpp"
#include "phases/suite_retries.hpp"
#include "phases/unknown_names.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"
#include "scenario/traits_of.hpp"
#include "section_rules.hpp"
#include "sweep/sweeper.hpp"

namespace piccolo::programs {
namespace {

using namespace std::chrono_literals;
using sim::ProgramSection;
using sim::ShellCommand;

class Builder {
 public:
  // Throws CannotStart, as `build` does.
  // With a `measurement`, it builds the run of `measure_tests`.
  Builder(sim::Simulation& simulation, std::optional<Measurement> measurement)
      : sim_(simulation),
        measurement_(measurement),
        programs_(simulation.keep<sim::Programs>(with_workloads_as_clients(
            simulation, with_image_defaults(simulation.scenario().programs)))),
        recovery_timeout_(simulation.facts().recovery_timeout),
        setup_timeout_(programs_.setup_timeout.value_or(2min)),
        processes_(simulation.keep<RunProcesses>()),
        states_(simulation.keep<ProgramStates>(simulation)),
        patterns_(simulation.keep<LinePatterns>(simulation)),
        checks_(simulation.keep<Checks>(simulation)),
        actions_(simulation.keep<Actions>(simulation, states_)),
        errors_(simulation.keep<std::optional<ProgramErrors>>()),
        client_errors_(simulation.keep<std::optional<ClientErrors>>()),
        clients_(simulation.keep<std::optional<WorkingClients>>()) {}

  void build(std::optional<ControlKind> control) {
    sim_.keep<CertificateDates>(sim_);
    const std::vector<Instance> all = node_instances(programs_);
    if (is_stress_test(sim_.scenario())) {
      add_stress_test(sim_, commands_.tool(all.front(), all.front().section->run, nullptr),
                      states_);
      if (sim_.world().process_count() == 0) return;  // refused
      watch(0, *all.front().section);
      return checks_.add(0, Checks::Source::client);
    }
    add_processes(all);
    add_names(sim_.world(), programs_);
    for (std::string& text : remarks_about_mounts(programs_)) remark(std::move(text));
    sim_.keep<UnknownNames>(sim_, programs_);
    auto& set_up = sim_.keep<SetUp>(sim_, processes_, states_, setup_timeout_);
    if (composer_ != nullptr) set_up.when_done([composer = composer_] { composer->begin(); });
    if (measurement_) {
      const HealthFacts& facts = add_judges(all);
      sim_.keep<FirstAttempts>(sim_, facts, client_errors_->cases().passes(),
                               measurement_->is_survey);
      return;
    }
    auto& recovery = sim_.keep<Recovery>(sim_, processes_, states_, checks_, recovery_timeout_);
    const HealthFacts& facts = add_judges(all);
    if (is_swept(sim_.scenario()))
      sim_.keep<Sweeper>(sim_, facts, client_errors_->cases().passes());
    if (control) add_control(*control, sim_, processes_, checks_, recovery);
  }

 private:
  HealthFacts& add_judges(std::vector<Instance> instances) {
    auto& facts = sim_.keep<HealthFacts>(sim_, processes_, states_);
    std::ranges::copy(client_instances(programs_), std::back_inserter(instances));
    for (const Instance& each : instances) {
      if (has_shared_mount(commands_.container_of(*each.section).get()))
        facts.connections.join(hosts_.at(each.host));
    }
    if (composer_ != nullptr) composer_->observe(facts);
    errors_.emplace(sim_, facts, checks_);
    if (std::ranges::any_of(programs_.nodes, &ProgramSection::drains))
      sim_.keep<DroppedRequests>(sim_, facts);
    client_errors_.emplace(sim_, facts, checks_);
    clients_.emplace(sim_, facts, checks_);
    sim_.keep<OwnExits>(sim_, facts, checks_);
    sim_.keep<QuietPeriods>(sim_);
    sim_.keep<ClientAdvice>(sim_, facts);
    for (SuiteRetries* const each : retries_) each->observe(facts.connections);
    sim_.facts().explain_timeout = [&world = sim_.world(), &facts, &open = checks_.requests()] {
      return unanswered_requests(world, facts, [&open](ProcessId id) { return open.has_open(id); });
    };
    return facts;
  }

  // In the order that `Simulation` requires: nodes, clients, helpers.
  void add_processes(const std::vector<Instance>& nodes_and_jobs) {
    std::vector<Instance> nodes;
    std::vector<Instance> jobs;
    for (const Instance& each : nodes_and_jobs) {
      (each.section->job ? jobs : nodes).push_back(each);
      if (each.section->init || (each.section->job && !each.section->on.empty()))
        commands_.expect_files_on(each.host);
    }
    const std::vector<Instance> clients = client_instances(programs_);
    std::vector<Instance> all = nodes;
    all.insert(all.end(), clients.begin(), clients.end());
    const TestPlan tests =
        plan_tests(all, commands_, sim_.random(),
                   measurement_.transform([](Measurement each) { return each.variant; }));
    for (const Instance& node : nodes) add_node(node);
    for (const Instance& client : clients) {
      const bool has_tests =
          client.section->on.empty() && std::ranges::count(tests.hosts, client.host) > 0;
      has_tests ? add_workload(client) : add_client(client);
    }
    for (const Instance& node : nodes) {
      if (!node.section->on.empty()) continue;
      use_cached_init(node.host, nodes);
      use_first_start(node, nodes_and_jobs);
    }
    for (std::size_t at = 0; at < nodes.size(); ++at) add_helpers(nodes[at], processes_.nodes[at]);
    for (const Instance& job : jobs) add_job(job);
    if (std::ranges::any_of(processes_.nodes, &StartUp::is_awaited)) {
      add_waiting_job(nodes.front().host, "start-up-wait",
                      sim_.keep<StartUp>(sim_, processes_, states_).wait(setup_timeout_ / 2));
    }
    add_runners(tests);
    add_setup(tests.first);
    add_final(tests.last);
  }

  void add_node(const Instance& node) {
    const auto [host, is_new] = hosts_.try_emplace(node.host);
    if (is_new) host->second = sim_.add_host(node.host);
    const ProcessId process = next_process();
    states_.add(process, node.section->run);
    states_.set_restart(process, node.section->restart, static_cast<bool>(node.section->ready));
    Program& version = sim_.keep<Program>(server(node, node.section->run, process));
    sim_.add_node(host->second, claim(node.name), unless_finished(version, states_.of(process)));
    watch(process, *node.section);
    fix_address(sim_.world(), host->second, *node.section);
    allow_recreation(sim_.world(), process, *node.section,
                     commands_.container_of(*node.section).get());
    if (node.section->checks) checks_.add(process, Checks::Source::client);
    processes_.nodes.push_back({process, node.section});
    const ShellCommand& upgrade = node.section->upgrade;
    if (!upgrade) return;
    sim_.upgradable(process, [&version, &upgrade, &states = states_, process,
                              next = server(node, upgrade, process)] {
      version = next;
      states.add(process, upgrade);
    });
  }

  Program server(const Instance& node, const ShellCommand& command, ProcessId process) {
    posix::Executable found = commands_.server(node, command);
    found.next_start = delays_of_node(sim_.world(), recovery_timeout_, states_.of(process));
    found.writes_output = [&errors = errors_, process](int child, bool is_piped) {
      if (errors) errors->writes_output(process, child, is_piped);
    };
    found.process_ended = [&errors = errors_, process](int child, int code) {
      if (errors) errors->child_ended(process, child, code);
    };
    found.goes_on = [&errors = errors_, process](int child) {
      if (errors) errors->goes_on(process, child);
    };
    return posix::executable(std::move(found));
  }

  // A client whose own command only prepares its host for its test commands.
  void add_workload(const Instance& client) {
    const ProcessId process = next_process();
    states_.add(process, client.section->run);
    states_.set_restart(process, ProgramSection::Restart::on_failure, false);
    const Program& program = sim_.keep<Program>(server(client, client.section->run, process));
    sim_.add_client(claim(client.name), unless_finished(program, states_.of(process)));
    hosts_[client.host] = sim_.world().process_host(process);
    fix_address(sim_.world(), hosts_[client.host], *client.section);
    watch(process, *client.section);
    checks_.add(process, Checks::Source::client);
    processes_.companions.push_back({process, client.section});
  }

  void add_client(const Instance& client) {
    const ProgramSection& section = *client.section;
    posix::Executable program = commands_.tool(client, section.run, nullptr);
    const ProcessId process = next_process();
    program.request_ended = [&clients = clients_, &errors = client_errors_, process](int code) {
      if (clients) clients->request_ended(process, code);
      if (errors) errors->request_ended(process, code);
    };
    program.waited_in_vain = [&clients = clients_, process] {
      if (clients) clients->waited_in_vain(process);
    };
    collect_results(section, process, client_errors_, program);
    forward_localhost(programs_, section, sim_.world(), hosts_, program);
    if (is_test_suite(section) && !measurement_) {
      auto* const retries = &sim_.keep<SuiteRetries>(sim_, process, recovery_timeout_);
      program.next_start = [retries](int code) { return retries->delay_after(code); };
      retries_.push_back(retries);
    }
    if (is_test_suite(section)) program.steering = std::make_shared<posix::Executable::Steering>();
    processes_.clients.push_back({process, section.must_succeed, section.name, section.on.empty(),
                                  false, &section, program.steering});
    if (section.on.empty()) {
      sim_.add_client(claim(client.name), posix::executable(std::move(program)));
    } else {
      sim_.add_client_on(hosts_.at(client.host), claim(client.name),
                         posix::executable(std::move(program)));
    }
    hosts_[client.host] = sim_.world().process_host(process);
    fix_address(sim_.world(), hosts_[client.host], section);
    watch(process, section);
    // `final` waits for the clients, and one that ignores SIGTERM must not use up its time.
    const Duration stop_timeout =
        section.stop_timeout.value_or(sim_.scenario().stop_timeout.value_or(10s));
    if (programs_.final.run && stop_timeout > recovery_timeout_ / 2)
      sim_.set_stop_timeout(process, recovery_timeout_ / 2);
    checks_.add(process, Checks::Source::client, &section);
  }

  void use_cached_init(const std::string& host, const std::vector<Instance>& nodes) {
    std::vector<InitCommand> commands;
    std::vector<std::string> names;
    for (const Instance& node : nodes) {
      const ShellCommand& init = node.section->init;
      if (!init || node.host != host) continue;
      if (!may_start_alone(*node.section)) return;
      commands.push_back({init, commands_.tool(node, init, no_restart())});
      names.push_back(node.name + "-init");
    }
    if (commands.empty()) return;
    auto programs =
        restore_init(sim_.world(), hosts_.at(host), std::move(commands), setup_timeout_);
    for (std::size_t at = 0; at < programs.size(); ++at)
      cached_inits_[names[at]] = std::move(programs[at]);
  }

  void use_first_start(const Instance& node, const std::vector<Instance>& nodes) {
    const ProgramSection& section = *node.section;
    const auto keeps_data = [](const ProgramSection::Mount& each) {
      return !each.read_only && each.kind != ProgramSection::Mount::Kind::tmpfs;
    };
    if (!section.container.image || section.init || section.checks || section.stateless ||
        !section.log_checks.empty() || !may_start_alone(section) ||
        std::ranges::none_of(section.mounts, keeps_data) ||
        std::ranges::count(nodes, node.host, &Instance::host) > 1)
      return;
    FirstStart programs{commands_.server(node, section.run), std::nullopt, section.never_prints};
    for (const ProgramSection& each : programs_.nodes) {
      programs.names.insert(each.name);
      programs.names.insert(each.aliases.begin(), each.aliases.end());
    }
    if (section.ready) programs.ready = commands_.tool(node, section.ready, nullptr);
    restore_first_start(sim_.world(), hosts_.at(node.host), std::move(programs),
                        setup_timeout_ / 2);
  }

  bool may_start_alone(const ProgramSection& node) {
    return node.cache_init && node.depends_on.empty() &&
           !has_shared_mount(commands_.container_of(node).get());
  }

  void add_helpers(const Instance& node, RunProcesses::Node& to) {
    const ProgramSection& section = *node.section;
    if (section.init) {
      const auto cached = cached_inits_.find(node.name + "-init");
      to.init = add_helper(
          node.host, node.name + "-init", section.init,
          cached != cached_inits_.end() ? cached->second : tool(node, section.init, no_restart()));
    }
    for (std::size_t index = 0; const ShellCommand& action : section.actions) {
      const std::string name = fmt::format("{}-action{}", node.name, ++index);
      actions_.add(to.run, add_helper(node.host, name, action, tool(node, action, no_restart())));
    }
    if (!section.ready) return;
    const auto delays = [&sim = sim_, &section, next = delays_until_success()](int code) {
      return code != 0 && section.ready_interval && sim.is_setting_up() ? section.ready_interval
                                                                        : next(code);
    };
    Program ready = tool(node, section.ready, delays);
    if (section.ready_interval)
      ready = after_interval(std::move(ready), *section.ready_interval, sim_);
    to.ready = add_helper(node.host, node.name + "-ready", section.ready, std::move(ready));
  }

  void add_job(const Instance& job) {
    const ProgramSection& section = *job.section;
    if (section.on.empty()) hosts_[job.host] = sim_.add_helper_host(job.host);
    fix_address(sim_.world(), hosts_.at(job.host), section);
    const auto delays = [next = delays_of_node(sim_.world(), recovery_timeout_)](int code) {
      return code == 0 ? std::nullopt : next(code);
    };
    const ProcessId process =
        add_helper(job.host, job.name, section.run, tool(job, section.run, delays));
    patterns_.add(process, section);
    checks_.add_log(process, section);
    if (section.checks) checks_.add(process, Checks::Source::setup);
    processes_.companions.push_back({process, &section});
  }

  void add_waiting_job(const std::string& host, const std::string& name, Program program) {
    static const ProgramSection section{.name = {}, .job = true};
    processes_.companions.push_back({add_helper(host, name, {}, std::move(program)), &section});
  }

  void add_runners(const TestPlan& tests) {
    if (tests.runners.empty()) return;
    composer_ = &sim_.keep<TestComposer>(sim_, measurement_.has_value());
    const Instance& first = tests.runners.front().instance;
    add_waiting_job(first.host, first.name + "-setup-complete",
                    composer_->await_announcement(setup_timeout_ / 2));
    for (const auto& [instance, name, commands] : tests.runners) {
      std::vector<TestComposer::Runnable> programs;
      programs.reserve(commands.size());
      for (const TestCommand& each : commands)
        programs.push_back({each.kind, each.name, tool(instance, each.command, no_restart())});
      const auto node =
          std::ranges::find_if(processes_.nodes, [&, &host = instance.host](const auto& each) {
            return sim_.world().process_host(each.run) == hosts_.at(host);
          });
      const bool has_faults = node != processes_.nodes.end();
      const ProcessId process =
          add_helper(instance.host, name, commands.front().command,
                     composer_->add_runner(next_process(), std::move(programs),
                                           has_faults ? std::optional(node->run) : std::nullopt));
      checks_.add(process, Checks::Source::client);
      processes_.clients.push_back({process, false, instance.section->name, !has_faults, true});
    }
  }

  // Without `on`, `setup` and `final` share a host, so one can leave files for the other.
  Instance place(const ProgramSection& section) {
    if (!section.on.empty()) {
      std::vector<std::string> hosts = programs_.hosts_of(section);
      if (hosts.empty()) hosts = owner_of_hosts(programs_, section)->numbered_names();
      return {&section, section.name, hosts.front(), 1};
    }
    if (control_host_.empty()) {
      control_host_ = "control";
      while (names_.contains(control_host_) || is_alias(programs_, control_host_))
        control_host_ += "-2";
      hosts_[control_host_] = sim_.add_helper_host(control_host_);
    }
    return {&section, control_host_, control_host_, 1};
  }

  // The user's own command replaces a test command.
  void add_setup(const std::optional<TestPlan::Placed>& first) {
    const ProgramSection& own = programs_.setup;
    if (!own.run && !first) return;
    const Instance instance = own.run ? place(own) : first->instance;
    const ShellCommand& command = own.run ? own.run : first->command.command;
    if (own.run && first) remark("`setup` replaces the `first_` commands of the images");
    processes_.setup = add_helper(instance.host, own.run ? "setup" : instance.name + "-first",
                                  command, tool(instance, command, no_restart()));
    checks_.add(*processes_.setup, Checks::Source::setup);
    commands_.expect_files_on(instance.host);
  }

  void add_final(const std::optional<TestPlan::Placed>& last) {
    const ProgramSection& own = programs_.final;
    if (!own.run && !last) return;
    const Instance instance = own.run ? place(own) : last->instance;
    const ShellCommand& command = own.run ? own.run : last->command.command;
    if (own.run && last)
      remark("`final` replaces the `eventually_` and `finally_` commands of the images");
    const auto delays = [&checks = checks_, next = delays_until_success()](int code) {
      return next(checks.must_repeat_final() ? 1 : code);
    };
    Program program = tool(instance, command, delays);
    if (!own.run && last->command.kind == TestCommand::Kind::finally)
      program = composer_->add_finally(
          next_process(), {last->command.kind, last->command.name, std::move(program)});
    processes_.final = add_helper(instance.host, own.run ? "final" : instance.name + "-last",
                                  command, std::move(program));
    checks_.add(*processes_.final, Checks::Source::final);
  }

  ProcessId add_helper(const std::string& host, const std::string& name,
                       const ShellCommand& command, Program program) {
    const ProcessId process = sim_.add_helper(hosts_.at(host), claim(name), std::move(program));
    states_.add(process, command);
    return process;
  }

  Program tool(const Instance& instance, const ShellCommand& command, RestartDelay delay) {
    return posix::executable(commands_.tool(instance, command, std::move(delay)));
  }

  void remark(std::string line) {
    sim_.remark([text = std::move(line)] { return text; });
  }

  ProcessId next_process() { return static_cast<ProcessId>(sim_.world().process_count()); }

  void watch(ProcessId process, const ProgramSection& section) {
    states_.add(process, section.run);
    patterns_.add(process, section);
    checks_.add_log(process, section);
    if (section.stop_timeout) sim_.set_stop_timeout(process, *section.stop_timeout);
  }

  std::string claim(std::string name) {
    if (names_.insert(name).second) return name;
    throw CannotStart(fmt::format("two programs are called `{}`; rename the node or client", name));
  }

  sim::Simulation& sim_;
  const std::optional<Measurement> measurement_;
  const sim::Programs& programs_;
  const Duration recovery_timeout_;
  const Duration setup_timeout_;
  RunProcesses& processes_;
  ProgramStates& states_;
  LinePatterns& patterns_;
  Checks& checks_;
  Actions& actions_;
  std::optional<ProgramErrors>& errors_;  // this and the next two: once all processes exist
  std::optional<ClientErrors>& client_errors_;
  std::optional<WorkingClients>& clients_;
  Commands commands_{sim_, programs_};
  TestComposer* composer_ = nullptr;  // if there are test commands
  std::vector<SuiteRetries*> retries_;
  std::map<std::string, HostId> hosts_;
  std::string control_host_;
  std::map<std::string, Program> cached_inits_;  // by the name of the process
  std::set<std::string> names_;
};

}  // namespace

void build_programs(sim::Simulation& sim, std::optional<ControlKind> control,
                    std::optional<Measurement> measurement) {
  const sim::Scenario& scenario = sim.scenario();
  if (scenario.programs.nodes.empty() && scenario.repro)
    return sim.refuse("the repro file has no programs; add `--node NAME=COMMAND`, and the clients");
  if (scenario.programs.nodes.empty()) {
    return sim.refuse(
        "there is no program to test; describe one as `[node.NAME]` in piccolo.toml, which "
        "`piccolo run init` writes, or with `--node NAME=COMMAND`");
  }
  // Options can replace the nodes that a file names.
  if (const auto problem = find_section_problem(scenario.programs))
    return sim.refuse(problem->section + ": " + problem->what);
  if (scenario.passes > 0 && !control &&
      std::ranges::none_of(scenario.programs.clients, &ProgramSection::must_succeed))
    sim.warn("`passes` has no effect, because no client has `must_succeed`; remove it");
  try {
    Builder(sim, measurement).build(control);
  } catch (const CannotStart& error) {
    sim.refuse(error.what());
  }
}

sim::WorldDescription programs_world(const ProgramsExtension& extension) {
  sim::WorldDescription world;
  world.name = "programs";
  world.about = "the programs of piccolo.toml, or of --node and --client";
  world.storage = true;
  world.extension = &extension;
  world.build = [](sim::Simulation& sim) { build_programs(sim, std::nullopt); };
  return world;
}

}  // namespace piccolo::programs
