#pragma once

// Places the faults of a sweep seed while its suites run, and records what they have really hit. In
// other seeds, it only reports that nothing was hit.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "health/suite_passes.hpp"
#include "pass_follower.hpp"
#include "seed_targets.hpp"
#include "suite_requests.hpp"

namespace piccolo::programs {

class Sweeper final : public Observer, SuiteRequests::Listener {
 public:
  // The arguments must outlive this. Create it after `ClientErrors`. The scenario must have a
  // `measured_pass`.
  Sweeper(sim::Simulation& simulation, const HealthFacts& facts, SuitePasses& passes);

 private:
  using Target = SuiteSweep::Target;
  using SweepFault = piccolo::detail::SweepFault;

  struct Hit {
    Target target;  // as far as is known when it is made
    SuiteRequest request;
    std::vector<Fault> faults = {};  // numbered as in a pass without other faults
    std::shared_ptr<const SuiteRequests::Offsets> offsets = nullptr;
    std::uint64_t lost_from = 0;  // in the direction that is lost
  };
  struct Pass {
    std::vector<Target> aimed;
    PassReader reader;
    PassFollower follower;
    std::vector<Hit> hits = {};
    std::optional<std::size_t> retried = {};    // the hit whose retries are lost, too
    std::optional<ConnectionId> pipeline = {};  // of the last hit, until its caller has read
    TimePoint silent_until = {};
    std::map<std::uint32_t, TimePoint> starts = {};  // of the parts that it has reached
  };
  struct Suite {
    const SuiteSweep* sweep = nullptr;
    const RunProcesses::Client* client = nullptr;
    sim::RunTotals::Sweep totals = {};
    std::optional<std::uint64_t> number = {};  // of `targets`
    std::optional<SeedTargets> targets = {};
    std::optional<Pass> pass = {};
    std::uint32_t passes = 0;
    PassFollower::Reactions reactions = {};  // in those passes
    // The parts in which one of those passes has not recognised its target. The case before such a
    // part may give up although others retry.
    std::set<std::uint32_t> overlooked = {};

    bool is_done() const { return targets && (targets->empty() || passes >= sweep->passes_max); }
  };

  void program_started(ProcessId process) override;
  void program_exited(ProcessId process, int code) override;
  void sends(ProcessId process, SuiteRequest request, const SuiteRequests::Write& write) override;
  void replies(ProcessId process, std::uint64_t id, std::uint64_t reply,
               const SuiteRequests::Write& write) override;

  Suite* running(ProcessId process);
  std::vector<SuitePasses::PlacedCase> spans_of_cases(ProcessId process);
  void take_turn(Suite& suite);
  static PassFollower::Index follow(Pass& pass, const SuiteRequest& request);
  bool loses_retry(Suite& suite, const SuiteRequest& request, const SuiteRequests::Write& write);
  static std::optional<Target> take_target(Suite& suite, const RequestMarks& marks,
                                           PassFollower::Index found, bool is_ordered);
  void inject(Suite& suite, Hit& hit, std::uint64_t nth_if_calm, const SuiteRequests::Write& write);
  std::vector<Target> real_hits(const Suite& suite, const PassFollower::Outcome& outcome) const;
  void suggest_faults(const Suite& suite, std::size_t last_hit);
  void suggest_faults_of_failed_case(const Suite& suite);

  sim::Simulation& simulation_;
  World& world_;
  const HealthFacts& facts_;
  SuitePasses& passes_;
  const piccolo::detail::SuitePass& measured_;
  std::optional<SuiteRequests> requests_;  // only in a sweep seed
  std::map<ProcessId, Suite> suites_;
};

}  // namespace piccolo::programs
