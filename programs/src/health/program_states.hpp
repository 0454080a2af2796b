#pragma once

// How each program of a run has started and exited so far.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "output/last_error.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

struct ProgramState {
  struct Exit {
    int code = 0;
    Duration uptime{0};
    std::string last_line;
    std::string error = {};  // see `LastError::failed`
  };

  sim::ShellCommand command;
  unsigned starts = 0;
  unsigned starts_of_command = 0;  // since an upgrade has replaced it
  std::optional<TimePoint> running_since = {};
  std::string last_line = {};      // of this start
  TimePoint last_line_since = {};  // since then, its lines have only differed in numbers
  std::optional<Exit> last_exit = {};
  unsigned errors_in_recovery = 0;  // exits with an error since the faults have ended
  // What `restart` has decided after its last exit:
  bool has_finished = false;  // for good
  bool is_held = false;       // until the recovery, or the next fault that restarts it
  bool is_stopping = false;   // it is a node that was asked to, and still runs

  bool has_failed() const noexcept { return last_exit && last_exit->code != 0; }
  // Whether a shell has exited because it could not find or execute a program.
  bool lacks_program() const noexcept;
  // Whether `sh -c` could not parse the command.
  bool has_syntax_error() const noexcept;
  // "1, after `no such table`", with its error, or else with its last line.
  std::string describe_exit() const;
  // Why it has not succeeded, or is not up, at the end of the recovery. It can be empty.
  std::string describe_recovery() const;
  // "piccolo.toml:3:7: `./server`"
  std::string describe_command() const;
};

// Create it before the observers that read it. It ignores the processes that were not added.
class ProgramStates final : public Observer {
 public:
  explicit ProgramStates(sim::Simulation& simulation)
      : simulation_(simulation), world_(simulation.world()) {
    world_.add_observer(*this);
  }

  void add(ProcessId process, const sim::ShellCommand& command) {
    states_[process].command = command;
    states_[process].starts_of_command = 0;
  }
  const ProgramState& of(ProcessId process) const { return states_.at(process); }
  // From now on, an exit of this node can set `has_finished` or `is_held`.
  void set_restart(ProcessId process, sim::ProgramSection::Restart restart, bool has_ready) {
    policies_[process] = {restart, has_ready};
  }
  // No node is held from now on.
  void begin_recovery() noexcept { is_recovering_ = true; }

 private:
  struct Policy {
    sim::ProgramSection::Restart restart = sim::ProgramSection::Restart::always;
    bool is_server = false;  // it has `ready`, or has listened
  };

  void find_error(ProcessId process);
  void note_first_exit(ProcessId process, int code);

  void listening(ProcessId process, const Endpoint& local) override;
  void read(const StreamEnd& end, std::span<const std::byte> bytes) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_started(ProcessId process) override;
  void program_printed(ProcessId process, std::string_view line) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  sim::Simulation& simulation_;
  World& world_;
  std::map<ProcessId, ProgramState> states_;
  std::map<ProcessId, Policy> policies_;
  std::map<ProcessId, LastError> errors_;
  // When each program first exited with each code and error, since it last succeeded or was killed.
  std::map<ProcessId, std::map<std::pair<int, std::string>, TimePoint>> first_exits_;
  bool is_recovering_ = false;
};

// The exit code of a shell for a program that it cannot find.
inline constexpr int exit_not_found = 127;

}  // namespace piccolo::programs
