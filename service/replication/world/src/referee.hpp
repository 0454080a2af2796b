#pragma once

// Compares what members execute and what clients are told with the `Reference`.
//
// It does not trust the library's sessions or log. Each request of the world's clients carries a
// tag that is unique in the run, and each member's state machine is wrapped in one that reports its
// calls (watched.hpp). The first member that executes a step defines the order, and all others must
// follow.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/simulation.hpp"
#include "reference.hpp"
#include "time_checks.hpp"

namespace piccolo::replication::detail {

// The copy of the state that one member has.
struct Copy {
  std::size_t node = 0;
  bool is_old = false;
  const AnyMachine* machine = nullptr;
  std::size_t steps = 0;  // that it contains
  bool is_restored = false;
};

class Referee {
 public:
  Referee(sim::Simulation& sim, const Subject& subject, const Subject* old,
          const sim::ConsensusChecks& checks, TimeChecks& times);

  // Call it before anything else, within the run. Returns false if the run has failed.
  bool begin();
  const Subject& subject(bool is_old) const noexcept { return is_old ? *old_ : subject_; }

  // ---- operators ----

  // From this step on, the node has a state that differs from that of the others.
  void plan_divergence(std::size_t node, std::size_t from_step) { divergence_ = {node, from_step}; }
  bool diverges(const Copy& copy) const noexcept {
    return divergence_ && divergence_->first == copy.node && copy.steps >= divergence_->second;
  }
  // The group is replaced by one that begins after so many steps.
  void restored(std::size_t steps);
  // The group keeps a session for this long after it was last used.
  void expect_sessions_to_last(Duration time) noexcept { session_life_ = time; }

  // ---- clients ----

  struct Call {
    std::uint64_t tag = 0;
    const RequestType* type = nullptr;
    std::string body;
  };
  // Draws the next request. Returns nothing if the run has failed.
  std::optional<Call> draw(bool is_old, Draws& draws);
  void finished(const Call& call, const Result<std::string>& reply);
  // The first watch that waits although the latest state can answer it, or an empty string.
  std::string answerable_watch() const;

  // ---- members; each returns false if the run has failed ----

  // The copy is about to execute its next step. `tag` is 0 for `upgrade` and for the commands of
  // other clients.
  bool executes(const Copy& copy, std::uint64_t tag, const Step& step);
  // It has done so, and `copy.steps` includes that step.
  bool executed(const Copy& copy, const std::string& reply);
  // The copy's state must be that after its steps.
  bool check_state(const Copy& copy);
  // `hash` is that of all slices of a snapshot that `copy` has begun.
  void check_view(const Copy& copy, std::uint64_t hash);
  // The copy is about to answer this query. Afterwards, call `answered`.
  bool queries(const Copy& copy, std::uint64_t tag, std::size_t request, std::string_view body,
               const Context& context, std::optional<std::string>& expected);
  void answered(const Copy& copy, std::uint64_t tag, const std::string& reply,
                const std::optional<std::string>& expected);

  // A leader task begins with this fencing number, or ends. `has_returned` says that it has ended
  // by itself, without having been canceled.
  bool leads(const Copy& copy, std::uint64_t fence);
  void no_longer_leads(const Copy& copy, bool has_returned) noexcept {
    --leader_tasks_;
    if (!has_returned) served_.erase(copy.node);
  }
  // Whether the task for the term that the node leads is running, or has returned by itself.
  bool has_leader_task(std::size_t node) const {
    const auto served = served_.find(node);
    return served != served_.end() && served->second == checks_.led_by(node);
  }

  const AnyMachine& latest() const noexcept { return reference_.latest(false); }
  std::optional<Duration> next_timer() const noexcept { return next_timer_; }
  Duration elapsed() const noexcept { return last_context_.elapsed; }
  std::size_t leader_tasks() const noexcept { return leader_tasks_; }  // that are running
  std::uint64_t leader_tasks_begun() const noexcept { return fences_.size(); }
  std::uint64_t timers() const noexcept { return timers_; }
  std::uint64_t watches() const noexcept { return watches_; }  // that were answered
  std::size_t steps() const noexcept { return executions_.size(); }
  std::uint32_t version() const noexcept { return version_after(steps()); }
  std::uint64_t acknowledged() const noexcept { return acknowledged_; }
  std::uint64_t reads() const noexcept { return reads_; }
  std::uint64_t unknown() const noexcept { return unknown_; }

 private:
  struct Execution {
    std::uint64_t tag = 0;
    Step step;
    std::array<Effect, 2> effects;  // on the new and on the old version
  };
  struct Asked {
    TimeChecks::Moment began;
    std::size_t steps_before = 0;     // that had been executed when the client began
    std::optional<std::size_t> step;  // of a command: where it was executed
    bool is_refused = false;          // the client was told that it was not executed
    std::vector<std::pair<std::size_t, std::string>>
        answers;  // to a query, each after so many steps
  };

  struct WaitingWatch {
    std::size_t request = 0;
    std::string body;
    bool is_answerable = false;
  };

  void review_state();
  template <class Check>
  bool judge(const Check& check);
  void check_context(const Step& step);
  void check_first_execution(Asked& asked, const Step& step);
  void add_execution(std::uint64_t tag, const Step& step);
  void check_command(const Call& call, const Result<std::string>& reply);
  void check_read(const Call& call, const std::string& reply);
  void check_error(const Call& call, const std::error_code& error) const;
  Mistake deviation(const Copy& copy, const std::string& what) const;
  std::string describe(const Call& call) const;
  std::uint32_t version_after(std::size_t steps) const noexcept;
  void count(std::string_view check);

  sim::Simulation& sim_;
  const Subject& subject_;
  const Subject* const old_;
  const sim::ConsensusChecks& checks_;
  TimeChecks& times_;
  Reference reference_;
  std::optional<std::pair<std::size_t, std::size_t>> divergence_;
  Duration session_life_{0};
  Context last_context_;                    // of a command
  std::optional<std::uint64_t> given_out_;  // the highest index, from a restore to the next command
  std::uint64_t tags_before_restore_ = 0;
  bool has_begun_ = false;
  bool has_failed_ = false;
  std::deque<Execution> executions_;
  std::deque<Asked> asked_;                        // by their tags, from 1
  std::map<std::uint64_t, WaitingWatch> waiting_;  // by their tags
  std::optional<Duration> next_timer_;
  std::set<std::uint64_t> fences_;
  std::uint64_t fence_before_restore_ = 0;
  std::size_t leader_tasks_ = 0;
  std::map<std::size_t, raft::Term> served_;  // by node; see `has_leader_task`
  std::uint64_t timers_ = 0;
  std::uint64_t watches_ = 0;
  std::uint64_t acknowledged_ = 0;
  std::uint64_t reads_ = 0;
  std::uint64_t unknown_ = 0;
};

}  // namespace piccolo::replication::detail
