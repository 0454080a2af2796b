#pragma once

// The base of the classes that judge the lines of check_table.cpp. A run has one object of each.

#include <span>
#include <string>
#include <vector>

#include "judge.hpp"

namespace piccolo::programs {

// Without their quotes, and as many as the row allows. The first is the NAME or the ID.
using CheckFields = std::span<const std::string>;

class Check {
 public:
  Check() = default;
  Check(const Check&) = delete;
  Check& operator=(const Check&) = delete;
  virtual ~Check() = default;

  // ---- `final` can run several times, and only the attempt that succeeds counts ----

  virtual void begin_attempt() {}
  // Called when `final` has exited with 0: what would fail if this attempt counted.
  virtual std::vector<CheckFailure> failures_of_attempt(ProcessId /*final*/) const { return {}; }
  // Whether such failures make `final` run again, until the recovery times out.
  virtual bool may_converge() const { return false; }
  virtual void attempt_succeeded(ProcessId /*final*/) {}

  // The run will not reach its end, so give the verdicts that wait for that.
  virtual void recovery_timed_out() {}
  virtual void asked_to_stop(ProcessId) {}
  // The program has exited, or was killed. It may start again.
  virtual void program_ended(ProcessId) {}
};

}  // namespace piccolo::programs
