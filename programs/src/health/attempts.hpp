#pragma once

// Records each run of a client, a test command, `ready` and `final`, and how it has ended.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "excuses.hpp"
#include "piccolo/sim/simulation.hpp"
#include "requests.hpp"

namespace piccolo::programs {

class Attempts final : public Observer {
 public:
  // An exit with an error.
  struct Error {
    TimePoint began;
    Excuses::Faults faults;  // see `Excuses::candidates`
    bool is_disturbed = false;
    bool is_outage_explained = false;  // see `Excuses::explains_outage`
  };

  // The arguments must outlive this. Create it before the observers that read it.
  Attempts(sim::Simulation& simulation, Excuses& excuses, const Requests& requests);

  // Its next attempts count as those of this command. Unless `can_be_excused`, errors are failures.
  void set_command(ProcessId process, const std::string& command, bool can_be_excused = true);
  // Whether its current command has passed in this process.
  bool has_passed(ProcessId process) const;
  bool is_stopping(ProcessId process) const { return runners_.at(process).is_stopping; }
  // Of its last attempt, until the next one begins. Null if that has passed, or was cut off.
  const Error* error_of(ProcessId process) const;

  // Corrects the count of an attempt that was recorded as failed.
  void excuse(const std::string& command);
  void withdraw_excuse(const std::string& command);
  void add_wrong_answer(const std::string& command, std::string text);

 private:
  struct Runner {
    std::string command;
    bool can_be_excused = true;
    std::optional<TimePoint> running_since = {};
    bool is_stopping = false;
    std::optional<Error> error = {};
    std::map<std::string, Excuses::Proof> proofs = {};  // by command
  };

  void process_started(ProcessId process) override;
  void program_started(ProcessId process) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  Runner* find(ProcessId process);
  std::vector<sim::RunTotals::Attempts> totals() const;

  sim::Simulation& simulation_;
  World& world_;
  Excuses& excuses_;
  const Requests& requests_;
  std::map<ProcessId, Runner> runners_;
  std::map<std::string, sim::RunTotals::Attempts> counts_;
};

}  // namespace piccolo::programs
