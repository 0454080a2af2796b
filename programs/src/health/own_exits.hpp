#pragma once

// The exits of nodes and clients that Piccolo has not caused. Correct programs can have them, so
// they are only listed in the summary, unless their section has `may_exit = false`. Those of
// `must_succeed` clients are left to `TestCases`.

#include <map>
#include <set>
#include <string>

#include "checks/checks.hpp"
#include "health_facts.hpp"

namespace piccolo::programs {

class OwnExits final : public Observer {
 public:
  // The arguments must outlive this. Create it after the other judges, whose failures say more.
  OwnExits(sim::Simulation& simulation, const HealthFacts& facts, Checks& checks);

 private:
  struct Watched {
    const sim::ProgramSection* section = nullptr;
    bool is_node = false;
    bool is_stopping = false;
  };

  void process_started(ProcessId process) override { set_stopping(process, false); }
  void process_asked_to_stop(ProcessId process) override { set_stopping(process, true); }
  void program_exited(ProcessId process, int code) override;

  void set_stopping(ProcessId process, bool is_stopping);
  bool is_being_replaced(ProcessId process) const;
  void fail(ProcessId process);
  void list(ProcessId process, const std::string& section);

  sim::Simulation& simulation_;
  World& world_;
  const HealthFacts& facts_;
  Checks& checks_;
  std::map<ProcessId, Watched> watched_;
  std::map<std::string, std::set<std::string>> listed_;  // by section
};

}  // namespace piccolo::programs
