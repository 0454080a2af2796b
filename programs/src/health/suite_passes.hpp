#pragma once

// Follows the passes of test suites, which are the attempts of `must_succeed` clients. It counts
// them for `Scenario::passes`, and records which cases have met a fault and which requests they
// have made.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "health_facts.hpp"
#include "output/case_times.hpp"
#include "output/failed_cases.hpp"

namespace piccolo::programs {

// Whether seeds can be paced by the requests of this client.
bool is_test_suite(const sim::ProgramSection& client) noexcept;

class SuitePasses final : public Observer {
 public:
  // The arguments must outlive this.
  SuitePasses(sim::Simulation& simulation, const HealthFacts& facts);

  // Call it when the client has exited and left a valid file. `outages` are its failed cases whose
  // message a fault can explain.
  void add_cases(const RunProcesses::Client& client, const JunitFile& file,
                 std::span<const FailedCase> outages);
  // Call it after that, for the case that fails the run.
  void note_failure(const RunProcesses::Client& client, const FailedCase& failed);
  // The latest pass of all suites together. Nothing unless each of them has ended one.
  std::optional<detail::SuitePass> measure() const;

 private:
  struct NetworkUse {
    TimePoint at;
    bool is_sent = false;  // a connect or a write; otherwise an answer, an error or a close
  };
  struct PlacedCase {
    std::string key;
    std::optional<TimeSpan> span;
  };
  struct Suite {
    const RunProcesses::Client* client = nullptr;
    std::uint32_t exits = 0;
    TimePoint began = {};                  // the current pass
    std::vector<NetworkUse> traffic = {};  // of that pass
    std::optional<TimeSpan> ended = {};    // the latest pass that has
    std::vector<PlacedCase> cases = {};    // of the latest valid file
  };

  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void connecting(ProcessId process, const Endpoint& /*remote*/) override { use(process, true); }
  void connect_failed(ProcessId process, const Endpoint&, const std::error_code&) override {
    use(process, false);
  }
  void connected(const StreamEnd& end) override { use(end.process, false); }
  void wrote(const StreamEnd& end, std::span<const std::byte>) override { use(end.process, true); }
  void read(const StreamEnd& end, std::span<const std::byte>) override { use(end.process, false); }
  void stream_failed(const StreamEnd& end, const std::error_code&) override {
    use(end.process, false);
  }
  void closed(const StreamEnd& end) override;

  void use(ProcessId process, bool is_sent);
  std::string key_of(ProcessId client, const std::string& class_name,
                     const std::string& name) const;
  void restore_order(ProcessId client, const JunitFile& file,
                     std::vector<JunitFile::Case>& cases) const;
  std::vector<TimePoint> disturbed_moments(const Suite& suite, const Excuses::Faults& faults) const;
  static bool has_disturbed(TimeSpan span, const std::vector<TimePoint>& moments,
                            const Suite& suite);
  std::vector<std::uint64_t> requests_before(TimePoint time) const;
  void add_requests(TimeSpan span, const std::vector<std::uint64_t>& before_if_calm,
                    bool is_of_case, std::vector<detail::Failure::Requests>& to) const;
  std::vector<detail::Failure::Requests> requests_of_failure() const;

  sim::Simulation& simulation_;
  World& world_;
  const HealthFacts& facts_;
  const detail::SuitePass* const measured_;  // null unless seeds are paced
  std::map<ProcessId, Suite> suites_;
  std::optional<PlacedCase> failed_;
};

}  // namespace piccolo::programs
