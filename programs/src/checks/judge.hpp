#pragma once

// What all checks share: who printed a line, the ways to end a run, and the limits of their state.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

// The phase of a run in which a line was printed.
enum class CheckPhase : std::uint8_t { set_up, faults, recovery };

struct LineOrigin {
  ProcessId process = 0;
  TimePoint at;
  CheckPhase phase = CheckPhase::faults;
  bool is_final = false;     // the process is `final`
  bool is_stopping = false;  // it was asked to stop
};

// The user's mistake in a line: the cause and the fix. `Checks` adds the program and the line.
class BadLine : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// The line is a valid check, but the run cannot store any more.
class BeyondLimit : public BadLine {
 public:
  using BadLine::BadLine;
};

// A verdict that may still be withdrawn; the members are those of `Judge::fail`.
struct CheckFailure {
  std::string name;
  std::string detail;
  std::optional<TimePoint> cause_at = {};
  std::string value = {};
  // What the summary counts if it is not withdrawn.
  sim::RunTotals::Check evaluated = {};
};

class Judge {
 public:
  // `only_warns`: about checks that tested nothing.
  Judge(sim::Simulation& of, bool only_warns) noexcept : simulation(of), only_warns_(only_warns) {}

  // The run continues if the failure is a known one. The report tells the path of `value`.
  void fail(std::string_view name, std::string detail, std::optional<TimePoint> cause_at = {},
            std::string value = {}) const;
  // The same for two reports that conflict. The faults before both of them are shown.
  void fail_conflict(std::string_view name, std::string detail, const LineOrigin& first,
                     const LineOrigin& second, std::string value = {}) const;
  // Whether a value of a check that need not be in any message, such as an ID, is worth following.
  static bool is_distinctive(std::string_view value) noexcept;
  // A line for failures of checks that depend on when their lines arrive.
  const std::string& caveat() const noexcept { return caveat_; }
  void set_caveat(std::string line) { caveat_ = '\n' + std::move(line); }
  // See `Simulation::require_in_some_run`.
  void require(std::string untested, sim::Condition is_met) const;
  // Counts one evaluation for the summary. Without `is_compared`, it only lists the check.
  void evaluated(std::string_view check, const LineOrigin& origin, bool is_compared) const;
  // These count towards the limits of a run, and throw `BeyondLimit`.
  void count_name(const std::string& name);
  void count_stored(std::size_t bytes);  // a value or a call
  void count_text(std::size_t bytes);    // more bytes of one

  const std::string& who(ProcessId process) const;
  static std::string when(const LineOrigin& origin);  // "at 1.500000 s"
  static std::string shown(std::string_view field);   // in backquotes, and safe to print

  sim::Simulation& simulation;
  std::size_t clients = 0;  // whose lines count

 private:
  bool only_warns_;
  std::string caveat_;
  std::set<std::string, std::less<>> names_;
  std::size_t stored_ = 0;
  std::size_t stored_bytes_ = 0;
};

}  // namespace piccolo::programs
