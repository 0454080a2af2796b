#pragma once

// Judges what programs say must be true (docs/guide/checks.md): the `@` lines of clients, `setup`
// and `final`, and the Antithesis assertions of all programs. Create it with `Simulation::keep`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "acked_values.hpp"
#include "assertions.hpp"
#include "calls.hpp"
#include "check_line.hpp"
#include "holders.hpp"
#include "judge.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"
#include "rising_numbers.hpp"

namespace piccolo::programs {

class Checks final : public Observer {
 public:
  enum class Source : std::uint8_t { setup, client, final };

  explicit Checks(sim::Simulation& simulation);

  // For every program, also for nodes.
  static void prepare(posix::Executable& program);
  // The lines that this process prints count. Those of nodes never do, because servers log their
  // users' data.
  void add(ProcessId process, Source source);
  // Checks the calls so far, for a run that will not reach its end.
  void check_history() { calls_.check(); }

 private:
  struct Printer {
    Source source = Source::client;
    bool is_stopping = false;
    std::vector<std::string> unfinished = {};  // the last lines of this start, without a newline
  };
  struct Output {
    std::size_t lines = 0;
    std::size_t bytes = 0;
  };

  void program_started(ProcessId process) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  void count_output(ProcessId process, const ProgramLine& line);
  void take_assertion(ProcessId process, const ProgramLine& line);
  void take_printed(ProcessId process, Printer& printer, const ProgramLine& line);
  void take_check(ProcessId process, const Printer& printer, std::string_view text);
  void apply(const LineOrigin& origin, const Printer& printer, const CheckLine& line);
  void enter(const LineOrigin& origin, const Printer& printer, const std::string& name);
  void note_progress(const LineOrigin& origin, CheckLine::Kind kind);
  void end(ProcessId process, Printer& printer);
  void reject(ProcessId process, std::string_view verb, std::string_view line,
              std::string_view why) const;

  sim::Simulation& simulation_;
  Judge judge_{simulation_};
  AckedValues acked_{judge_};
  RisingNumbers numbers_{judge_};
  Holders holders_{judge_};
  Calls calls_{judge_};
  Assertions assertions_{judge_};
  std::map<ProcessId, Printer> printers_;
  std::map<ProcessId, Output> outputs_;
  std::uint64_t acknowledged_ = 0;  // operations, after the set-up
  bool has_clients_ = false;
  bool needs_progress_ = false;
  bool has_progress_ = false;  // something was acknowledged during the faults
};

}  // namespace piccolo::programs
