#pragma once

// Injects the faults of a plan into a world, at their times or at steps of its programs.

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "faults/activity.hpp"
#include "faults/families.hpp"
#include "faults/fault_resolver.hpp"
#include "faults/rules.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

class FaultSchedule final : public Observer, public Activity::Listener {
 public:
  class Listener {
   public:
    virtual void fault_began(const Fault& fault, TimePoint until) = 0;
    virtual void fault_ended(const Fault& fault) = 0;
    virtual void fault_skipped(const SkippedFault& /*skipped*/) {}

   protected:
    ~Listener() = default;
  };

  // Must outlive the world. `listener` can be null. For faults with a `Moment`, the schedule must
  // also receive the events `process_started`, `storage_begun` and `reached` of the world, and the
  // steps of an `Activity`. Without a `resolver`, faults must not be aimed or upgrades, and
  // `hosts_max` does not apply.
  FaultSchedule(World& world, FaultPlan plan, FaultScene scene, Listener* listener,
                FaultResolver* resolver = nullptr);

  // Its time must not have passed.
  void add(Fault fault);
  // For a fault whose step on this connection is being made. It begins after the current event.
  void add_at_step(Fault fault, ConnectionId connection);
  // The faults that were added so far do not begin any more, except those of all links.
  void cancel() noexcept;
  // No fault of these families begins.
  void drop(Families families) noexcept { dropped_ = families; }
  // Ends all faults now, and drops those that are due before this time.
  void pause_until(TimePoint time);
  // Whether all would have been the same so far if the fault phase ended at this time.
  bool allows_phase_end(Duration end) const noexcept {
    return TimePoint(end) == phase_end_ || horizon_ <= std::min(TimePoint(end), phase_end_);
  }
  void set_phase_end(Duration end) noexcept { phase_end_ = TimePoint(scene_.duration = end); }
  // Those whose `Moment` has not come, or came after the fault phase.
  FaultPlan missed() const;
  // How much of `FaultCount::injected` its faults account for. One fault can count several times,
  // as for both directions of a link.
  std::uint64_t injections_of(FaultKind kind) const noexcept {
    return injections_[static_cast<std::size_t>(kind)];
  }
  // The probes that faults have named, and that came in time.
  const std::set<std::string>& met_probes() const noexcept { return met_; }

  // Those at which a fault that waited for a `rare probe` has begun.
  const std::set<std::string>& rare_probes() const noexcept { return rare_; }

  // From now on, it notes the steps that came just before each fault.
  void note_moments() noexcept { notes_moments_ = true; }
  // As in `RunResult::fault_moments`.
  const std::vector<std::string>& moments() const noexcept { return moments_; }

  void process_started(ProcessId process) override;
  void storage_begun(ProcessId process, const StorageRequest& request) override;
  void reached(ProcessId process, std::string_view name) override;
  void made_step(ProcessId process, std::string_view name) override;
  void used_stream(const StreamEnd& end, HostId peer, std::string_view name) override;
  void passed(ProcessId process, std::string_view probe, std::uint64_t count) override;

 private:
  struct Entry {
    Fault fault;                   // moved from when it is due
    std::uint64_t steps_left = 0;  // above 0: waits for its moment
    bool can_miss = true;          // false: begins soon, even without its moment
    bool is_due = false;
    bool is_canceled = false;
    std::optional<ProcessId> stepper = {};
    FaultPlan parts = {};                 // what it was resolved to
    std::vector<Injected> injected = {};  // by part
  };
  struct Step {
    ProcessId process;
    std::string_view name;
    bool is_probe;
    std::uint64_t count = 0;      // how often the process has made it; 0 if that is not known
    ConnectionId connection = 0;  // of a call or a reply on a stream
    HostId peer = 0;              // at the other end of that
  };
  struct KnownStep {
    ProcessId process;
    std::string name;
    bool is_probe;
    std::uint64_t count = 1;
  };
  struct PastStep {
    ProcessId process{};
    Moment moment;  // its `nth` counts from the start
    TimePoint at;
  };

  void wait_for_moment(Entry& entry);
  void choose_moment(Entry& entry);
  std::uint64_t learn(const Step& step);  // returns its count
  static bool fits(const Fault& fault, const Step& step);
  bool is_on_its_link(const Fault& fault, const Step& step) const;
  void step(const Step& step);
  void remember(const Step& step);
  void note_moments_of(const Fault& fault);
  bool concerns(const Entry& entry, ProcessId process, bool is_probe) const;
  bool is_named(ProcessId process, const std::string& name) const;
  void begin_without_moment(Entry& entry);
  void begin_now(Entry& entry);
  void begin(Entry& entry, TimePoint until);
  void count_injections(FaultKind of_fault, const FaultCounts& before) noexcept;
  void end(Entry& entry);

  World& world_;
  FaultScene scene_;
  TimePoint phase_end_;
  TimePoint horizon_;  // the latest time that was limited by `phase_end_`, or could have been
  TimePoint paused_until_;
  Families dropped_ = 0;
  std::array<std::uint64_t, fault_kinds> injections_{};
  Listener* const listener_;
  FaultResolver* const resolver_;
  std::deque<Entry> entries_;     // actions refer to its elements
  std::vector<Entry*> waiting_;   // for their moment
  std::vector<KnownStep> known_;  // that a `Moment` without a name can select
  std::set<std::string> met_;
  std::set<std::string> rare_;
  bool notes_moments_ = false;
  std::vector<PastStep> past_;  // the latest last
  std::vector<std::string> moments_;
};

}  // namespace piccolo
