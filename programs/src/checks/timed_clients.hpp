#pragma once

// Keeps random pauses from the clients whose checks a pause could fail in a correct system.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "check_line.hpp"
#include "judge.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

class TimedClients {
 public:
  explicit TimedClients(sim::Simulation& simulation) noexcept : simulation_(simulation) {}

  // `section` is null unless the client is one of a `[client.NAME]`.
  void add(ProcessId process, const sim::ProgramSection* section);
  void take(ProcessId process, const CheckLine& line);

 private:
  struct Client {
    const sim::ProgramSection* section = nullptr;
    std::string_view keyword = {};  // of its last such line
    bool is_contender = false;      // for a NAME that others print, or are meant to
    bool is_spared = false;
  };

  void spare();
  std::string remark_on(const sim::ProgramSection& section) const;

  sim::Simulation& simulation_;
  std::map<ProcessId, Client> clients_;
  std::map<std::string, std::set<ProcessId>> printers_;  // by keyword and NAME
};

}  // namespace piccolo::programs
