#pragma once

// Only a fault excuses an error. Until one has had an effect, a `must_succeed` client that fails,
// or a node that dies after it was ready, fails the seed. Later panics of nodes are listed.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "output/panic_scanner.hpp"
#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "program_states.hpp"
#include "traffic.hpp"

namespace piccolo::programs {

bool has_fault_had_effect(const World& world);

class ProgramErrors final : public Observer {
 public:
  // The references must outlive this.
  ProgramErrors(sim::Simulation& simulation, const RunProcesses& processes,
                const ProgramStates& states, const Traffic& traffic);

  // The events of `posix::Executable`, for a node with `ready`.
  void writes_output(ProcessId node, int process, bool is_piped);
  void child_ended(ProcessId node, int process, int code);

 private:
  struct NodeOutput {
    PanicScanner scanner;
    std::string panic;  // the last one of this start
    TimePoint panic_at;
    // Processes of the node:
    int printer = 0;  // wrote its output last
    int panic_printer = 0;
    std::set<int> piped;                // these run, and have written into a pipe
    std::optional<TimePoint> error_at;  // when one failed that may be the source of `panic`
  };
  struct Failure {
    TimePoint at;
    std::string invariant;
    std::string detail;
  };

  void program_started(ProcessId process) override;
  void program_printed(ProcessId process, std::string_view line) override;
  void process_asked_to_stop(ProcessId process) override { stopping_.insert(process); }
  void program_exited(ProcessId process, int code) override;

  void node_exited(const RunProcesses::Node& node, int code);
  void node_ended(const RunProcesses::Node& node);  // with 0, and without a fault
  bool expects_published_port(ProcessId client) const;
  void client_failed(ProcessId client);
  bool has_started_up(ProcessId node, bool has_panicked) const;
  std::optional<ProcessId> starting_node_used_by(ProcessId client) const;
  bool has_timed_out_on_slow_link(ProcessId client) const;
  void report_panic(const RunProcesses::Node& node, const std::string& message);
  void fail(std::string invariant, const std::string& exit, bool is_system_up);

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  const Traffic& traffic_;
  std::vector<NodeOutput> outputs_;  // by process
  std::set<ProcessId> succeeded_;
  std::set<ProcessId> stopping_;
  std::vector<Failure> deferred_;
  std::set<std::string> panics_;  // that were listed, without their numbers
};

}  // namespace piccolo::programs
