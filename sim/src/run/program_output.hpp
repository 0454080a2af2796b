#pragma once

// What the existing programs of a run have printed, and how they exited. Its memory is bounded.

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {

using TimedLine = Failure::Line;

// With the lines in the order of their times.
Failure::Section timeline(std::string heading, std::vector<TimedLine> lines);

class ProgramOutput {
 public:
  // The errors of a client are expected. Those of a helper are not even counted, and its lines only
  // matter until it succeeds.
  void add_client(ProcessId process) { clients_.insert(process); }
  void add_helper(ProcessId process) { helpers_.insert(process); }

  // The events of `Observer`.
  void started(ProcessId process);
  void loaded(std::string_view path);
  void printed(ProcessId process, std::string_view line, TimePoint now);
  void exited(ProcessId process, int code, const World& world, std::uint64_t seed);
  void killed(ProcessId process);
  void refused(ProcessId process, std::string_view call);
  void probed(ProcessId process, std::string_view call);
  void hit_limit(ProcessId process, std::string_view what);

  bool is_existing_program(ProcessId process) const { return programs_.contains(process); }
  bool is_client(ProcessId process) const { return clients_.contains(process); }
  bool has_programs() const noexcept { return !programs_.empty(); }
  // The process of the failure, or else the one that was active last. Needs a program.
  ProcessId subject_of(const Failure& failure) const;
  // Its first error exit since a fault killed it, or since it last succeeded.
  std::optional<TimePoint> failing_since(ProcessId process) const {
    return programs_.at(process).failing_since;
  }
  // For the detail of a violation: the last lines of its subject, and fewer of the programs that
  // may explain them.
  std::vector<Failure::Section> last_lines(const World& world, ProcessId subject) const;
  // A few lines that the programs printed just before and after that time.
  std::vector<TimedLine> lines_around(TimePoint cause, const World& world) const;
  // The last few lines that the nodes printed in this time.
  std::vector<TimedLine> lines_of_nodes(TimePoint from, TimePoint until, const World& world) const;
  // The last lines of one program since its start, as it printed them, each after a newline.
  std::string last_words(ProcessId process) const;
  // As `last_lines`, for the calls that the simulated kernel has refused and the limits of hosts
  // that were reached, as they may be the cause. Probes only matter for programs that fail.
  Failure::Section refusals(const World& world, ProcessId subject) const;
  // The last `SUMMARY:` line of a sanitizer in each program, for a few programs. The subject is
  // always among them.
  Failure::Section sanitizer_summaries(const World& world, ProcessId subject) const;
  // One for each program and exit code other than 0, and for each call that it was refused.
  // The exits of the programs in `judged` count as expected.
  std::vector<RunWarning> warnings(const World& world, std::uint64_t seed,
                                   const std::set<ProcessId>& judged) const;
  std::vector<std::string> files() const { return {files_.begin(), files_.end()}; }

 private:
  struct Line {
    TimePoint first_at;
    TimePoint at;
    std::string text;
    std::uint64_t times = 1;  // in a row; `at` is the last
  };
  struct Exit {
    TimePoint at;
    int code = 0;
  };
  struct Program {
    std::deque<Line> lines;
    std::size_t bytes = 0;  // of `lines`
    std::optional<TimePoint> failing_since;
    std::size_t new_lines = 0;  // how many of `lines` it has printed since its last start
    bool is_running = false;
    std::optional<Exit> last_exit;
    TimePoint last_active;
    std::optional<Line> summary;       // the last one of a sanitizer
    bool is_summary_new = false;       // printed since its last start
    std::map<int, RunWarning> errors;  // by exit code
    std::set<std::string, std::less<>> refused;
    std::set<std::string, std::less<>> probed;
    std::set<std::string, std::less<>> limits;
  };

  static Failure::Section describe(const std::string& name, const Program& program,
                                   std::size_t lines_max);

  std::map<ProcessId, Program> programs_;
  std::set<ProcessId> clients_;
  std::set<ProcessId> helpers_;
  std::set<std::string, std::less<>> files_;
};

}  // namespace piccolo::sim
