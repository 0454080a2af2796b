#pragma once

// Lists the names that programs have looked up, but that are not in the simulation.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class UnknownNames final : public Observer {
 public:
  // All hosts must exist.
  UnknownNames(sim::Simulation& simulation, const sim::Programs& programs);

 private:
  struct Name {
    ProcessId process = 0;  // the first to look it up
    bool has_fallback = false;
  };

  void name_unknown(ProcessId process, std::string_view name) override;
  void connecting(ProcessId process, const Endpoint& remote) override;

  bool is_routine(const std::string& name) const;
  std::string remark_on(const std::string& name) const;

  sim::Simulation& simulation_;
  std::set<std::string> own_names_;                // of containers, by `hostname`
  std::multimap<std::string, std::string> hosts_;  // by each of their names
  std::map<std::string, Name> names_;
  std::map<ProcessId, std::set<std::string>> failed_;  // since its last connect
};

}  // namespace piccolo::programs
