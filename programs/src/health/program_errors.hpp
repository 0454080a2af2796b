#pragma once

// Judges the exits of nodes. A node that dies after it was up fails the seed, unless a fault has
// had an effect on it or on what it depends on. Later panics of nodes are listed.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/checks.hpp"
#include "health_facts.hpp"
#include "output/panic_scanner.hpp"

namespace piccolo::programs {

using piccolo::detail::excused_exits_counter;

class ProgramErrors final : public Observer {
 public:
  // The references must outlive this.
  ProgramErrors(sim::Simulation& simulation, HealthFacts& facts, const Checks& checks);

  // The events of `posix::Executable`.
  void writes_output(ProcessId node, int process, bool is_piped);
  void child_ended(ProcessId node, int process, int code);
  void goes_on(ProcessId node, int process);

 private:
  struct NodeOutput {
    TimePoint started_at;
    bool has_seen_client_pass = false;
    PanicScanner scanner;
    std::string panic;         // the last one since it began to listen or accepted a connection
    bool has_gone_on = false;  // since `panic`
    bool is_fatal = false;     // the process that `panic` came from has failed
    // Processes of the node:
    int printer = 0;  // wrote its output last
    int panic_printer = 0;
    std::set<int> piped;  // these run, and have written into a pipe
    // One of these has failed, and its lines may still be on their way.
    bool has_piped_error = false;
  };
  struct Failure {
    TimePoint at;
    std::string invariant;
    std::string detail;
  };

  void program_started(ProcessId process) override;
  void program_printed(ProcessId process, std::string_view line) override;
  void listening(ProcessId process, const Endpoint& /*local*/) override { serves(process); }
  void accepted(const StreamEnd& end) override { serves(end.process); }
  void process_asked_to_stop(ProcessId process) override { stopping_.insert(process); }
  void program_exited(ProcessId process, int code) override;

  void serves(ProcessId process);
  void node_exited(const RunProcesses::Node& node, int code);
  void node_ended(const RunProcesses::Node& node);  // with 0, and without a fault
  void node_died(const RunProcesses::Node& node, const std::string& exit);
  bool is_past_start_up(const RunProcesses::Node& node) const;
  void report_panic(const RunProcesses::Node& node, const std::string& message, bool is_survived);
  bool is_ordinary_panic(const RunProcesses::Node& node, bool is_survived) const;

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const ProgramStates& states_;
  const Traffic& traffic_;
  const Connections& connections_;
  Excuses& excuses_;
  const Checks& checks_;
  std::uint64_t excused_exits_ = 0;
  std::vector<NodeOutput> outputs_;  // by process
  std::set<ProcessId> succeeded_;
  std::set<ProcessId> stopping_;
  std::set<ProcessId> with_ordinary_panics_;
  std::vector<Failure> deferred_;
  std::set<std::string> panics_;  // that were listed, without their numbers
};

}  // namespace piccolo::programs
