#pragma once

// A client may fail during the faults. But a campaign whose clients get nowhere has not tested what
// its user thinks, and does not pass.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "checks/checks.hpp"
#include "health_facts.hpp"

namespace piccolo::programs {

class WorkingClients final : public Observer {
 public:
  // The references must outlive this.
  WorkingClients(sim::Simulation& simulation, const HealthFacts& facts, const Checks& checks);

  // The events of `posix::Executable`.
  void request_ended(ProcessId process, int code);
  void waited_in_vain(ProcessId process);

 private:
  struct Client {
    bool is_stopping = false;
    bool has_succeeded = false;
    // During the faults:
    bool has_failed = false;
    bool has_failed_alone = false;  // before it had reached any peer
    bool has_worked = false;
    // Of its commands:
    bool lacks_command = false;
    bool has_good_request = false;
    bool has_unexcused_request = false;  // it failed before any fault had an effect
    std::uint64_t failed_requests = 0;
    std::uint64_t replies_at_timeout = 0;  // when one last waited in vain
  };
  // What one run shows about a client. Of several clients, the highest counts.
  enum class Progress : std::uint8_t {
    untried,
    nowhere,
    unclear,  // the faults may explain it
    some,
  };

  void program_printed(ProcessId process, std::string_view line) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;

  Progress progress_of_connections(ProcessId process) const;
  Progress progress_of_requests(ProcessId process) const;
  void require_progress(Progress (WorkingClients::*progress_of)(ProcessId) const,
                        sim::Requirement::Kind kind, std::string_view otherwise);
  bool has_result() const;

  sim::Simulation& simulation_;
  const RunProcesses& processes_;
  const Traffic& traffic_;
  const Excuses& excuses_;
  const Checks& checks_;
  std::map<ProcessId, Client> clients_;
};

}  // namespace piccolo::programs
