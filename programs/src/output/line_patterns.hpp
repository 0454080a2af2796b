#pragma once

// The keys that match the lines of a program: `never_prints` and `leader`.

#include <map>
#include <optional>
#include <string_view>

#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class LinePatterns final : public Observer {
 public:
  explicit LinePatterns(sim::Simulation& simulation);

  // `section` must outlive this.
  void add(ProcessId process, const sim::ProgramSection& section);

 private:
  void program_printed(ProcessId process, std::string_view line) override;

  sim::Simulation& simulation_;
  std::map<ProcessId, const sim::ProgramSection*> sections_;
  std::optional<ProcessId> leader_;
  bool has_role_ = false;
};

// A regular expression that only matches this text.
std::string exact_pattern(std::string_view text);

}  // namespace piccolo::programs
