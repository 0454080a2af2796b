#pragma once

// Decides how a run has ended: it passed, failed, met a known failure, or was set up wrongly.
// The first failure counts. The world holds it, and this class knows what kind it is.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/run_result.hpp"
#include "run/failure.hpp"
#include "run/known_failures.hpp"
#include "run/program_output.hpp"
#include "run/run_phase.hpp"

namespace piccolo::sim {

class RunVerdict {
 public:
  enum class Kind : std::uint8_t {
    of_world,  // the world found it by itself, such as a crash
    built_in,  // the run found it, such as an exception
    safety,
    liveness,
    rejected,  // a mistake of the user
  };

  // The references must outlive this.
  RunVerdict(std::span<const std::string> known, std::uint64_t seed, const RunPhase& phase,
             const ProgramOutput& output)
      : known_(known, seed), phase_(phase), output_(output) {}

  // See the functions of `Simulation` with these names.
  void precondition(std::string invariant) { preconditions_.insert(std::move(invariant)); }
  void group_by_name(std::string invariant) { grouped_by_name_.insert(std::move(invariant)); }
  void known_alias(std::string text, std::string alias) {
    aliases_.emplace(std::move(text), std::move(alias));
  }
  void name_value(const World& world, std::string_view invariant, std::string value);
  bool is_precondition(std::string_view invariant) const {
    return preconditions_.contains(invariant);
  }

  // Ends the run, unless it has failed already. `cause_at` is as for `Simulation::violated_since`.
  void fail(World& world, Kind kind, FailureSource source, std::string_view invariant,
            std::string detail, std::optional<TimePoint> cause_at = {});
  // Call it for each failure of the world, while its event is the latest.
  void note_event(const World& world) { events_before_failure_ = world.trace().count(); }
  // Whether a failure that need not end the run is a known one, which is then counted.
  // `is_of_node`: it was found on the host of a node.
  bool excuses(const World& world, FailureSource source, std::string_view invariant,
               const std::string& detail, bool is_of_node);
  // Call it once, after the run. Returns whether a known failure has ended it.
  bool conclude(const World& world);

  // Sets the violation, if there is one, and counts the known failures.
  void add_to(RunResult& result, const World& world) const;

 private:
  bool recognise(const World& world, FailureSource source, std::string_view invariant,
                 const std::string& detail, TimePoint at);

  KnownFailures known_;
  const RunPhase& phase_;
  const ProgramOutput& output_;
  std::set<std::string, std::less<>> preconditions_;
  std::set<std::string, std::less<>> grouped_by_name_;
  std::set<std::pair<std::string, std::string>> aliases_;
  Kind kind_ = Kind::of_world;
  std::optional<TimePoint> cause_at_;
  std::string value_;
  std::uint64_t events_before_failure_ = 0;
  bool has_known_in_recovery_ = false;
  bool has_known_of_node_ = false;  // in the recovery
  bool is_ended_by_known_ = false;
};

}  // namespace piccolo::sim
