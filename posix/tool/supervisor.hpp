#pragma once

// Watches the nodes and clients of `piccolo-run`, and decides whether a seed passes:
//   * a client fails it by printing `@fail NAME: text`;
//   * after the faults, each client must exit with 0 once;
//   * at the end of the recovery, each node must be running, or have exited with 0.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/simulation.hpp"

namespace piccolo::posix {

class Supervisor final : public Observer {
 public:
  Supervisor(sim::Simulation& simulation, Duration recovery_timeout);

  // Add the nodes first. If one is down, that is reported, and not the clients that need it.
  void add_node(ProcessId process);
  void add_client(ProcessId process);

 private:
  struct Exit {
    int code = 0;
    Duration uptime{0};
    std::string last_line;
  };
  struct Program {
    bool is_client = false;
    unsigned starts = 0;
    std::optional<TimePoint> running_since;
    std::string last_line;  // of this start
    std::optional<Exit> last_exit;
    unsigned errors_in_recovery = 0;
    bool succeeded_in_recovery = false;
  };

  void program_started(ProcessId process) override;
  void program_printed(ProcessId process, std::string_view line) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  void begin_recovery();
  void check_again_at(TimePoint when);
  TimePoint stable_from(const Program& node) const;
  bool is_out_of_time() const;
  bool has_recovered(const Program& program) const;
  static std::string describe(const Program& program);

  sim::Simulation& simulation_;
  World& world_;
  const Duration recovery_timeout_;
  std::optional<TimePoint> deadline_;  // of the recovery, once it has begun
  std::map<ProcessId, Program> programs_;
};

}  // namespace piccolo::posix
