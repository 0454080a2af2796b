#pragma once

// Judges the error exits of clients. That of a `must_succeed` client fails the seed, unless a fault
// could have caused it (excuses.hpp), or a node was still starting.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "attempts.hpp"
#include "checks/checks.hpp"
#include "health_facts.hpp"
#include "test_cases.hpp"

namespace piccolo::programs {

// The name of an observation of a run in which the client has passed, although it has never got a
// connection that it wanted, nor printed a check.
std::string unconnected_pass_of(std::string_view section);

class ClientErrors final : public Observer {
 public:
  // The arguments must outlive this.
  ClientErrors(sim::Simulation& simulation, HealthFacts& facts, Checks& checks);

  // See `Executable::request_ended`.
  void request_ended(ProcessId process, int code);
  // See `Executable::ResultFiles::started`.
  void set_result_reader(ProcessId process, HealthFacts::ResultReader reader) {
    facts_.result_readers[process] = std::move(reader);
  }
  TestCases& cases() noexcept { return cases_; }

 private:
  // An error whose verdict waits for the end of the run.
  struct Doubt {
    const RunProcesses::Client* client = nullptr;
    TimePoint at;
    Excuses::Faults faults;
    std::string detail;
    std::optional<std::string> wrong_answer;
  };

  void program_started(ProcessId process) override { timed_out_.erase(process); }
  void program_exited(ProcessId process, int code) override;

  void note_repeated_final(ProcessId final);
  void report_hang(ProcessId client, int code);
  void note_unconnected_pass(const RunProcesses::Client& client);
  void judge(const RunProcesses::Client& client, const Attempts::Error& error);
  void judge_doubts();
  bool expects_published_port(ProcessId client) const;
  std::optional<ProcessId> node_without_ready(HostId host) const;
  bool was_node_starting(const RunProcesses::Client& client, const Attempts::Error& error);
  std::optional<std::string> wrong_answer_of(ProcessId client, const Attempts::Error& error) const;
  void report_wrong_answer(const RunProcesses::Client& client, TimePoint at, std::string text);
  std::string invariant_of(const RunProcesses::Client& client) const;

  sim::Simulation& simulation_;
  World& world_;
  HealthFacts& facts_;
  Checks& checks_;
  TestCases cases_{simulation_, facts_};
  std::set<ProcessId> timed_out_;      // in this attempt, a timeout has ended one of their requests
  std::set<std::string> unconnected_;  // sections
  std::vector<Doubt> doubts_;
};

}  // namespace piccolo::programs
