#pragma once

// Runs the drivers and `anytime_` commands of one test template (test_commands.hpp) during the
// faults, by Antithesis' rules:
//   * parallel drivers overlap, and a serial one runs while no other driver does;
//   * a singleton is the only driver of its seed, and runs once;
//   * a command that exits with an error fails the seed;
//   * a command must finish in some seed of a campaign.

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "health/health_facts.hpp"
#include "piccolo/sim/simulation.hpp"
#include "test_commands.hpp"

namespace piccolo::programs {

class TestComposer final : public Observer {
 public:
  struct Runnable {
    TestCommand::Kind kind;
    std::string name;
    Program program;  // runs once
  };

  // The simulation must outlive this. With `runs_each_once`, each runner goes through its commands
  // once, however short the fault phase is.
  TestComposer(sim::Simulation& simulation, bool runs_each_once)
      : simulation_(simulation), world_(simulation.world()), runs_each_once_(runs_each_once) {}

  // Call it before the run. `facts` must outlive this.
  void observe(HealthFacts& facts);

  // The program of `process`, a helper that runs random ones of these commands until the faults
  // end. If its host has faults, they excuse an error, and it starts again with `node`.
  Program add_runner(ProcessId process, std::vector<Runnable> commands,
                     std::optional<ProcessId> node);
  // A job that ends when a program has announced `setup_complete`, or with a warning after `limit`.
  Program await_announcement(Duration limit);
  // Starts the runners.
  void begin();
  // The program of `process`, for a `finally_` command. That may rely on the end of all drivers, so
  // it does nothing if one was killed.
  Program add_finally(ProcessId process, Runnable command);

 private:
  struct Runner {
    std::vector<Runnable> commands;
    std::optional<ProcessId> node;
    const Runnable* running = nullptr;
    bool is_stopping = false;
  };

  void process_started(ProcessId process) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  Task<void> wait_for_announcement(Env& env, Duration limit);
  Task<void> run(Env& env, ProcessId process);
  void begin_attempt(ProcessId process, const Runnable& command);
  bool may_start(ProcessId process, TestCommand::Kind kind);
  Task<void> skip_finally(Env& env);
  void judge(ProcessId process, const std::string& name, int code);

  sim::Simulation& simulation_;
  World& world_;
  const bool runs_each_once_;
  HealthFacts* facts_ = nullptr;
  std::map<std::string, bool> has_finished_;  // by the names of the commands that have started
  std::map<ProcessId, Runner> runners_;
  std::optional<std::pair<ProcessId, std::string>> finally_;  // with its name
  std::optional<ProcessId> exclusive_;                        // runs a serial driver, or waits to
  bool is_announced_ = false;
  bool has_begun_ = false;
  bool has_singleton_run_ = false;
  bool was_interrupted_ = false;  // a driver
};

}  // namespace piccolo::programs
