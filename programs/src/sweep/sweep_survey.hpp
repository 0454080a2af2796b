#pragma once

// Measures the suites for their sweeps, in a run without faults. The first pass gives the requests,
// and the second one shows what varies. If that includes the order of the cases, another run with
// `Scenario::same_order` does the same, and then tries in a third pass whether that restores it.

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "faults/suite_pass.hpp"
#include "health/suite_passes.hpp"
#include "suite_requests.hpp"

namespace piccolo::programs {

class SweepSurvey final : public Observer, SuiteRequests::Listener {
 public:
  // The arguments must outlive this. Create it after `ClientErrors`.
  SweepSurvey(sim::Simulation& simulation, const HealthFacts& facts, const SuitePasses& passes);

  // Whether no suite needs another pass.
  bool is_done() const;
  // Nothing unless each suite has ended a pass. The sweeps have no schedule yet.
  std::optional<piccolo::detail::SuitePass> result() const;

 private:
  struct Pass {
    std::vector<SuiteRequest> requests = {};
    SuitePasses::Results results = {};
    std::set<std::uint64_t> writes = {};  // hashes of them and their words, for `same_order`
    std::uint64_t calls = 0;
    bool has_passed = false;
  };
  struct Suite {
    const RunProcesses::Client* client = nullptr;
    std::optional<Pass> running = {};
    std::vector<Pass> passes = {};  // from the first one that has passed
    bool is_shuffled = false;
    bool is_done = false;
  };

  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void sends(ProcessId suite, SuiteRequest request, const SuiteRequests::Write& write) override;
  void replies(ProcessId suite, std::uint64_t id, std::uint64_t reply,
               const SuiteRequests::Write& write) override;
  void wrote_bytes(ProcessId suite, std::string_view bytes) override;

  void remark_on_gaps(piccolo::detail::SuitePass& pass) const;
  static SuiteSweep sweep_of(const Suite& suite, bool is_by_kind);
  static bool keeps_order(const Suite& suite, const Pass& later);
  static bool repeats_names(const Suite& suite);

  World& world_;
  const SuitePasses& passes_;
  const bool tries_same_order_;
  SuiteRequests requests_;
  std::map<ProcessId, Suite> suites_;
  std::optional<piccolo::detail::SuitePass> first_;
};

}  // namespace piccolo::programs
