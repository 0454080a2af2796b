#pragma once

// Several observers of one run.

#include <algorithm>
#include <vector>

#include "piccolo/sim/run_observer.hpp"

namespace piccolo::sim {

class Observers final : public RunObserver, private TraceSink {
 public:
  // `first` decides whether a failure is explained. All must outlive the run.
  explicit Observers(RunObserver& first) : first_(first) {}
  // `sink`: the same object, if it watches the trace. A world has only one.
  void add(RunObserver& observer, TraceSink* sink = nullptr) {
    all_.push_back(&observer);
    if (sink != nullptr) sinks_.push_back(sink);
  }

  bool wants_explanation() const noexcept override { return first_.wants_explanation(); }
  LogLevel level() const noexcept override { return LogLevel::debug; }
  void follow(World& world) override {
    first_.listens() ? add(first_) : first_.follow(world);
    for (RunObserver* const each : all_) {
      each->follow(world);
      world.add_observer(*each);
    }
    world.watch_trace(this);
  }
  void follow_repetition(World& world) override { first_.follow_repetition(world); }
  void started(const FaultScene& scene) override { tell(&RunObserver::started, scene); }
  void planned(const FaultPlan& plan, const FaultScene& scene) override {
    tell(&RunObserver::planned, plan, scene);
  }
  void performed(const std::vector<ClientOperation>& operations) override {
    tell(&RunObserver::performed, operations);
  }
  void note(std::string_view text) override { tell(&RunObserver::note, text); }
  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override {
    tell(&RunObserver::fault_began, fault, scene, until);
  }
  void fault_ended(const Fault& fault, const FaultScene& scene) override {
    tell(&RunObserver::fault_ended, fault, scene);
  }
  void messages_described(const std::vector<piccolo::detail::MessageDescriber>& all) override {
    tell(&RunObserver::messages_described, all);
  }

 private:
  void tell(auto event, const auto&... arguments) {
    for (RunObserver* const each : all_) (each->*event)(arguments...);
  }
  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override {
    for (TraceSink* const each : sinks_) each->recorded(number, event);
  }

  RunObserver& first_;
  std::vector<RunObserver*> all_;
  std::vector<TraceSink*> sinks_;
};

}  // namespace piccolo::sim
