#pragma once

// Follows the passes of test suites, which are the attempts of `must_succeed` clients. It applies
// `Scenario::passes` and `same_order`, and records which cases have met a fault and which requests
// they have made.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "health_facts.hpp"
#include "outage_watch.hpp"
#include "output/announced_cases.hpp"
#include "output/case_times.hpp"
#include "output/failed_cases.hpp"

namespace piccolo::programs {

// The random bytes of the passes that `Scenario::same_order` counts.
inline constexpr std::uint64_t seed_of_same_order = 1;

class SuitePasses final : public Observer {
 public:
  // When a case of the latest pass has run.
  struct Place {
    TimeSpan pass;
    std::optional<TimeSpan> span;  // nothing if the cases ran in parallel, or have no times
    Duration error{0};             // by which `span` can be wrong
  };
  struct PlacedCase {
    std::string key;
    std::string class_name;
    std::string name;
    std::optional<TimeSpan> span = {};
  };
  // Of a pass that has just ended.
  struct Results {
    std::vector<PlacedCase> cases = {};  // in their order; empty without a valid file
    std::optional<Duration> error = {};  // of their spans; nothing if they have no times
    bool is_judged = false;              // it was not killed, and no timeout has ended it
    bool has_measured_order = true;
  };

  // The arguments must outlive this.
  SuitePasses(sim::Simulation& simulation, const HealthFacts& facts);

  // Given a suite whose pass is ending, returns all its measured cases with their spans, and
  // without keys. It returns none if it does not know them.
  using Locator = std::function<std::vector<PlacedCase>(ProcessId suite)>;
  void locate_cases_by(Locator locator) { locator_ = std::move(locator); }
  // See `Executable::wrote_output`.
  void wrote_output(ProcessId suite, int process, std::span<const std::byte> data) {
    suites_.at(suite).announced.wrote(process, as_text(data), world_.now());
  }
  // Call it when the client has exited by itself. `file` is null unless it has left a valid one.
  // `outages` are its failures whose message a fault can explain, and `wrong` the others.
  void add_results(const RunProcesses::Client& client, const JunitFile* file,
                   std::span<const FailedCase> outages, std::span<const FailedCase> wrong);
  // Call it after that, for the case that fails the run.
  Place note_failure(const RunProcesses::Client& client, const FailedCase& failed);
  const PlacedCase* failed_case() const noexcept { return failed_ ? &*failed_ : nullptr; }
  const Results& results_of(ProcessId suite) const { return suites_.at(suite).results; }
  // The latest pass of all suites together. Nothing unless each of them has ended one.
  std::optional<detail::SuitePass> measure() const;

 private:
  struct NetworkUse {
    TimePoint at;
    bool is_sent = false;  // a connect or a write; otherwise an answer, an error or a close
  };
  struct Suite {
    const RunProcesses::Client* client = nullptr;
    std::uint32_t starts = 0;
    std::uint32_t exits = 0;
    std::uint32_t whole_passes = 0;        // that were not cut short
    TimePoint began = {};                  // the current pass
    std::vector<NetworkUse> traffic = {};  // of that pass
    AnnouncedCases announced = {};         // in that pass
    std::optional<TimeSpan> ended = {};    // the latest pass that has
    Results results = {};                  // of that pass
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
  void add_cases(Suite& suite, const JunitFile& file, std::span<const FailedCase> outages,
                 std::span<const FailedCase> wrong);
  bool is_cut_short(const Suite& suite) const;
  void watch_outages(const Suite& suite, std::span<const JunitFile::Case> cases,
                     std::span<const FailedCase> outages, const std::vector<TimePoint>& moments);
  std::string key_of(ProcessId client, const std::string& class_name,
                     const std::string& name) const;
  std::optional<std::vector<TimeSpan>> place(Suite& suite, const JunitFile& file,
                                             std::vector<JunitFile::Case>& cases) const;
  std::optional<std::vector<TimeSpan>> located(const Suite& suite,
                                               std::span<const JunitFile::Case> cases) const;
  // Returns false if the cases have run in another order than the measured one.
  bool restore_order(ProcessId client, const JunitFile& file,
                     std::vector<JunitFile::Case>& cases) const;
  std::vector<TimePoint> disturbed_moments(const Suite& suite, const Excuses::Faults& faults) const;
  void mark_cases(const RunProcesses::Client& client, std::span<const JunitFile::Case> cases,
                  std::span<const FailedCase> outages, std::span<const FailedCase> wrong);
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
  const std::uint32_t same_order_;
  std::map<ProcessId, Suite> suites_;
  Locator locator_;
  std::optional<PlacedCase> failed_;
  std::optional<TimePoint> healed_at_;
  OutageWatch outages_{simulation_, facts_};
};

}  // namespace piccolo::programs
