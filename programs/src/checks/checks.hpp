#pragma once

// Judges what programs say must be true (docs/guide/checks.md): the `@` lines of clients, `setup`
// and `final`, and the Antithesis assertions of all programs. Create it with `Simulation::keep`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "acked_values.hpp"
#include "assertions.hpp"
#include "call_histories.hpp"
#include "check_line.hpp"
#include "fail_line.hpp"
#include "judge.hpp"
#include "open_requests.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"
#include "sights.hpp"
#include "timed_clients.hpp"

namespace piccolo::programs {

class Checks final : public Observer {
 public:
  enum class Source : std::uint8_t { setup, client, final, log };

  enum class Mode : std::uint8_t {
    programs,  // of piccolo.toml
    world,     // in C++, which has its own measure of progress
    // The same, but it has not asked for checks. It may give `@` lines a meaning of its own, so
    // malformed and untested checks are only warnings.
    implicit,
  };

  explicit Checks(sim::Simulation& simulation, Mode mode = Mode::programs);
  ~Checks() override;
  // Those of a simulation that is being built, or null.
  static Checks* of(const sim::Simulation& simulation) noexcept;
  Mode mode() const noexcept { return mode_; }

  // For every program, also for nodes.
  static void prepare(posix::Executable& program);
  // The lines that this process prints count. Those of nodes do not by default, because servers log
  // their users' data. A second call for a process does nothing. `section` is that of a
  // `[client.NAME]`, and must outlive the run.
  void add(ProcessId process, Source source, const sim::ProgramSection* section = nullptr);
  // For a program in `programs::checked`. Unless it has been added, it is a node, which may also
  // log its users' data. Its checks count like those of a client, but its other `@` lines only
  // warn.
  void add_if_node(ProcessId process);
  // Applies the `log_checks` of the section, which must outlive the run, or refuses them.
  void add_log(ProcessId process, const sim::ProgramSection& section);
  // Whether `final` must run again although it has exited with 0, because its values have not
  // converged yet.
  bool must_repeat_final() const noexcept { return !postponed_.empty(); }
  // Gives the verdicts that would otherwise wait, for a run that will not reach its end.
  void recovery_timed_out();
  OpenRequests& requests() noexcept { return requests_; }
  // Whether a check or an assertion of this process has shown that it did some work.
  bool has_reported(ProcessId process) const { return reporters_.contains(process); }
  // The calls of `@call` that have returned after changing a key.
  std::uint64_t acknowledged_writes() const noexcept { return calls_.acknowledged_writes(); }
  const TransactionCalls& transactions() const noexcept { return calls_.transactions(); }
  const Sights& sights() const noexcept { return sights_; }

 private:
  struct Printer {
    Source source = Source::client;
    bool is_stopping = false;
    std::vector<std::string> unfinished = {};  // the last lines of this start, without a newline
  };
  struct Output {
    std::size_t lines = 0;
    std::size_t bytes = 0;
    bool has_lost_checks = false;
    bool has_unclear_line = false;
    bool has_malformed_line = false;
  };
  struct Instance {
    decltype(CheckRow::Handler::create) create = nullptr;
    std::unique_ptr<Check> check;
  };

  static std::vector<Instance> create_checks(Judge& judge);
  template <class Class>
  Class& instance_of() const;

  void program_started(ProcessId process) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;
  void program_buffered(ProcessId process, std::string_view lines, bool is_lost) override;
  void process_asked_to_stop(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void process_ended(ProcessId process, bool killed) override;

  void count_output(ProcessId process, const ProgramLine& line);
  void take_assertion(ProcessId process, const ProgramLine& line);
  LineOrigin origin_of(ProcessId process) const;
  void take_logged(ProcessId process, std::string_view line);
  void fail(ProcessId process, const FailLine& line);
  void warn_if_ignored(ProcessId process, const ProgramLine& line) const;
  std::optional<std::string> check_in(ProcessId process, const ProgramLine& line);
  void take_printed(ProcessId process, Printer& printer, const ProgramLine& line);
  void take_check(ProcessId process, const Printer& printer, std::string_view text);
  void warn_if_joined(ProcessId process, const CheckLine& line);
  void apply(const LineOrigin& origin, const CheckLine& line);
  void finish_attempt(ProcessId final);
  void note_progress(const LineOrigin& origin, Source source, const CheckRow& row);
  void end(ProcessId process);
  void reject_unless_node(ProcessId process, std::string_view verb, std::string_view line,
                          std::string_view why);
  void reject(ProcessId process, std::string_view verb, std::string_view line,
              std::string_view why);

  sim::Simulation& simulation_;
  const Mode mode_;
  Judge judge_{simulation_, mode_ == Mode::implicit};
  const std::vector<Instance> checks_ = create_checks(judge_);  // in the order of the table
  AckedValues& acked_;
  CallHistories& calls_;
  OpenRequests& requests_;
  Assertions assertions_{judge_};
  Sights sights_{simulation_};
  TimedClients timed_clients_{simulation_};
  std::vector<CheckFailure> postponed_;  // of the last attempt of `final`
  std::map<ProcessId, Printer> printers_;
  std::map<ProcessId, const sim::ProgramSection*> logs_;
  std::map<const sim::ProgramSection::LogCheck*, std::uint64_t> matches_;
  std::map<ProcessId, Output> outputs_;
  std::set<ProcessId> reporters_;
  std::set<ProcessId> nodes_;       // see `add_if_node`
  std::uint64_t acknowledged_ = 0;  // operations, after the set-up
  bool has_bad_line_ = false;
  bool needs_progress_ = false;
  bool has_progress_ = false;  // something was acknowledged during the faults
};

}  // namespace piccolo::programs
