#pragma once

// What a run knows about its failure, as data. `Violation::explanation` is the text of it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/detail/failure_origin.hpp"
#include "piccolo/net_sim/faults.hpp"

namespace piccolo::detail {

// All texts are printable lines, with secrets masked.
struct PathStep {
  // `hidden`: the value may have travelled in a form that cannot be searched.
  enum class Kind : std::uint8_t { message, reply, file, output, loss, fault, hidden };

  Kind kind = Kind::message;
  TimePoint at = {};
  std::uint64_t event = 0;  // number of the last trace event before it
  std::string from = {};    // a process; empty for a fault
  std::string to = {};      // only for a message, a reply, or hidden traffic
  std::string text = {};
  std::string reply = {};   // unless that is a step of its own
  std::string remark = {};  // "retry", "not synced"
  bool is_unread = false;   // the receiver never read it
};

// The messages and files that contained a value, and the faults that hit them.
struct ValuePath {
  std::string value;
  std::string obstacle = {};  // why no message or file is among the steps
  std::vector<PathStep> steps = {};
  std::size_t omitted = 0;   // less important steps
  std::uint64_t blamed = 0;  // as in `Failure`
};

// A message begins with one line that summarises it. Evidence, such as a stack, can follow.
inline std::string headline_of(std::string_view message) {
  return std::string(message.substr(0, message.find('\n')));
}

struct Failure {
  using Origin = FailureOrigin;

  struct Line {
    std::optional<TimePoint> at;  // of all lines of a section, or of none
    std::string text;             // safe to print
  };

  // Evidence, such as the last lines of a program.
  struct Section {
    std::string heading;  // can be empty
    std::vector<Line> lines;
    bool is_in_detail = true;  // otherwise only `Violation::explanation` has it
  };

  // A fault that began near the cause.
  struct Suspect {
    FaultKind kind = FaultKind::refuse;
    Duration planned_at{0};  // `Fault::at`
  };

  // The requests that a host has served during the failed test case, or during the pass of the
  // suite that has failed. They are numbered as in a fault "at the 7th request of db".
  struct Requests {
    std::string host;
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint64_t first_if_calm = 0;  // the number that `first` would have without earlier faults
    bool is_of_case = false;          // then the numbers are estimates
  };

  // What helps to shrink the failure of a test suite.
  struct Suite {
    std::uint32_t passes = 0;      // that began during the faults
    std::uint32_t same_order = 0;  // for `Scenario`, so that a pass has the measured order
    bool has_passes_left = false;  // a case has failed, and so has kept a sweep from going on
    // The hits of a sweep near the failure, the most likely first. Each has the lines of its faults
    // for a pass without any others.
    std::vector<std::vector<std::string>> faults = {};
  };

  // How the same seed has failed in a control run.
  struct Control {
    std::string invariant;
    std::string message;
  };

  Origin origin = Origin::check;
  std::string message = {};  // of the check; one or more lines
  std::vector<Section> sections = {};
  std::vector<Suspect> suspects = {};      // the most likely first
  std::optional<ValuePath> path = {};      // of `Violation::value` or one of `words`, if followed
  std::optional<TimePoint> cause_at = {};  // see `Simulation::violated_since`
  bool is_after_recovery = false;
  bool needs_strict_posix = false;  // it does not occur on ext4 and XFS
  std::optional<Control> without_faults = {};
  std::vector<std::string> words = {};    // of `message`, to follow if the failure names no value
  std::string group = {};                 // if not empty, `signature` returns it
  std::optional<ProcessId> process = {};  // see `FailureSource`
  std::vector<Requests> requests = {};
  // A bit for the family of each fault that `sections` name as having hit a request.
  std::uint64_t blamed = 0;
  Suite suite = {};
  std::string lost_hosts = {};  // those that stay faulty in the recovery: "n1 cut off, n3 killed"

  std::string headline() const { return headline_of(message); }
};

}  // namespace piccolo::detail
