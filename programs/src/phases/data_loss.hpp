#pragma once

// Destroys the data of all nodes in a control run, at the moments at which the checks of stored
// data must notice it: after some of the writes that `@call` reports, and before `final`.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/checks.hpp"
#include "health/processes.hpp"
#include "piccolo/sim/simulation.hpp"
#include "run/disk_snapshot.hpp"

namespace piccolo::programs {

// A history is checked while the clients run, so some of its writes are followed by a loss. That
// says nothing about the test if the next read fails, or a write comes first. This counter of the
// run is 1 if the history should not have passed.
inline constexpr std::string_view conclusive_history_counter = "conclusive histories";
// The same for transactions, where it takes a read that has seen a lost append.
inline constexpr std::string_view conclusive_transactions_counter = "conclusive transactions";

class DataLoss final : public Observer {
 public:
  // The references must outlive this.
  DataLoss(sim::Simulation& simulation, const RunProcesses& processes, const Checks& checks);

  // Call it in an action.
  void destroy();

 private:
  struct OpenCall {
    std::string key;
    bool is_write = false;
    bool reads_lost_key = false;
  };

  void process_started(ProcessId process) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;

  void follow_call(ProcessId process, const CheckLine& line);
  void destroy_between_calls();

  sim::Simulation& simulation_;
  World& world_;
  const RunProcesses& processes_;
  const Checks& checks_;
  std::optional<sim::DiskSnapshot> disks_;
  std::vector<InjectedFault> pauses_;                            // of the clients
  std::map<std::pair<ProcessId, std::string>, OpenCall> calls_;  // by client and ID
  std::vector<std::uint64_t> losses_;  // their positions in the history of transactions
  std::set<std::string> written_keys_;
  std::set<std::string> lost_keys_;  // and not written since
  bool reads_written_keys_ = false;
  bool has_read_lost_key_ = false;
  std::uint64_t lost_calls_ = 0;
  std::uint64_t next_write_ = 1;  // the number of the write that is lost next
};

}  // namespace piccolo::programs
