#pragma once

// What all checks share: who printed a line, the ways to end a run, and the limits of their state.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>

#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

// The phase of a run in which a line was printed.
enum class CheckPhase : std::uint8_t { set_up, faults, recovery };

struct LineOrigin {
  ProcessId process = 0;
  TimePoint at;
  CheckPhase phase = CheckPhase::faults;
};

// The user's mistake in a line: the cause and the fix. `Checks` adds the program and the line.
class BadLine : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class Judge {
 public:
  explicit Judge(sim::Simulation& of) noexcept : simulation(of) {}

  // The run continues if the failure is a known one.
  void fail(std::string_view name, std::string detail) const;
  // These count towards the limits of a run, and throw `BadLine` beyond them.
  void count_name(const std::string& name);
  void count_stored(std::size_t bytes);  // a value or a call
  void count_text(std::size_t bytes);    // more bytes of one

  const std::string& who(ProcessId process) const;
  static std::string when(const LineOrigin& origin);  // "at 1.500000 s"
  static std::string shown(std::string_view field);   // in backquotes, and safe to print

  sim::Simulation& simulation;

 private:
  std::set<std::string, std::less<>> names_;
  std::size_t stored_ = 0;
  std::size_t stored_bytes_ = 0;
};

}  // namespace piccolo::programs
