#pragma once

// An observer of one run: receives the events of the world, and information about the run itself.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/client_operation.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

namespace detail {

// The arguments of `Simulation::describe_messages`.
struct MessageDescriber {
  std::function<std::string(std::string_view)> text;
  std::uint16_t port = 0;
};

}  // namespace detail

class RunObserver : public Observer {
 public:
  // False: the run only calls `follow` and `program_printed`, so the observer does not slow it
  // down.
  virtual bool listens() const noexcept { return true; }
  // Whether a failure should say what its listed preemptions have done, which takes time.
  virtual bool wants_explanation() const noexcept { return true; }
  // Lower levels are not even formatted.
  virtual LogLevel level() const noexcept = 0;
  // Called before the first host is added. The world exists until the last call of this observer,
  // but not longer than the run.
  virtual void follow(World& /*world*/) {}
  // Called in place of all other functions for a further run of the seed, which only confirms the
  // verdict of the observed one.
  virtual void follow_repetition(World& /*world*/) {}
  // Called before the first fault, after all processes were started.
  virtual void started(const FaultScene& /*scene*/) {}
  // Called once after `started`, with the faults of the run. In a run that first measures a
  // failover, some have begun by then.
  virtual void planned(const FaultPlan& /*plan*/, const FaultScene& /*scene*/) {}
  // Called after the run, if its world has called `Simulation::export_operations`.
  virtual void performed(const std::vector<sim::ClientOperation>& /*operations*/) {}
  // Text about the whole run.
  virtual void note(std::string_view /*text*/) {}
  // `until`: now, if the fault is over at once. By default, both are passed to `note`.
  virtual void fault_began(const Fault& fault, const FaultScene& scene, TimePoint /*until*/) {
    note("fault: " + describe(fault, scene));
  }
  virtual void fault_ended(const Fault& fault, const FaultScene& scene) {
    note("fault: over: " + describe(fault, scene));
  }
  // Called after the world was built. The functions may only be called during the run.
  virtual void messages_described(const std::vector<detail::MessageDescriber>& /*describers*/) {}
};

// The line of the log that reports the failure.
inline std::string failure_note(const WorldFailure& failure) {
  const std::string detail = failure.detail.substr(0, failure.detail.find('\n'));
  return "`" + failure.rule + "` failed" + (detail.empty() ? "" : ": ") + detail;
}

}  // namespace piccolo
