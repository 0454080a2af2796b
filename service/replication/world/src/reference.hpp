#pragma once

// Copies of the user's state machine that execute each command once, outside of the members. They
// find the mistakes in the state machine itself, without any fault:
//
// * Two copies of the new version execute each command, at different times of the real clock. They
//   must have equal replies and states.
// * A snapshot of the state must restore an equal state, and the invariant must hold.
// * Until the upgrade is complete, a copy of the old version executes each command too. Both
//   must have the same replies to commands and queries, and each must restore the other's snapshot
//   to its own state.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/replication/detail/subject.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {

// The names of the checks.
inline constexpr std::string_view deterministic_check = "apply is deterministic";
inline constexpr std::string_view snapshot_check = "snapshots are complete";
inline constexpr std::string_view invariant_check = "invariant";
inline constexpr std::string_view upgrade_check = "upgrade keeps the state";
inline constexpr std::string_view exception_check = "no exception";
inline constexpr std::string_view timer_check = "timers";

// A check has failed. The text speaks of the user's commands and state.
struct Mistake : std::runtime_error {
  Mistake(std::string_view name, const std::string& text) : runtime_error(text), check(name) {}
  std::string_view check;
};

// A command, or a call of `upgrade` or `on_timer`.
struct Step {
  std::string_view name;  // empty for `upgrade`
  std::string body;
  Context context;
  bool is_timer = false;
  bool operator==(const Step&) const = default;
};

// What one version has made of a step.
struct Effect {
  std::string reply;
  std::optional<std::uint64_t> state;  // its hash; a large state is only checked after some steps
};

// A hash of the machine's snapshot in this version of the group.
std::uint64_t hash_of(const AnyMachine& machine, const MachineType& type, std::uint32_t version);

// Turns an exception of the user's code into a `Mistake`.
template <class Name, class Call>
auto guarded(const Name& name, const Call& call) {
  try {
    return call_user_code(name, call);
  } catch (const MachineFailed& error) {
    throw Mistake(exception_check, error.what());
  }
}

// "1.250 s"
std::string seconds_text(Duration time);

// All functions throw `Mistake`.
class Reference {
 public:
  // `old` may be null. Both must outlive it.
  Reference(const Subject& subject, const Subject* old) : subject_(subject), old_(old) {}

  // Creates the copies anew, and checks the empty state.
  void begin();
  // Returns the effects on the new and on the old version.
  std::array<Effect, 2> execute(const Step& step);
  // Returns the reply of one version to a query about the latest state. A query need not be
  // deterministic, and this returns nothing if two calls disagree.
  std::optional<std::string> query(bool is_old, std::size_t request, std::string_view body,
                                   const Context& context) const;
  // Whether the latest state can answer this watch.
  bool can_answer(std::size_t request, std::string_view body) const;
  // Of the latest state. Nothing if this version of the group has no timers.
  std::optional<Duration> next_timer() const;

  // Names the first field in which the machine differs from one that has executed these steps: ",
  // in the field `leases`".
  std::string difference_from(const std::vector<Step>& steps, const AnyMachine& machine,
                              bool is_old) const;

  const AnyMachine& latest(bool is_old) const noexcept { return is_old ? *old_copy_ : *first_; }
  // `Transfer {from: 0, to: 1, amount: 5}`, or `upgrade(2)`.
  std::string describe(const Step& step) const;
  // The step's index and time in parentheses, or nothing if its `apply` takes no `Context`.
  std::string describe_context(const Step& step) const;
  std::string describe_query(bool is_old, std::size_t request, std::string_view body) const;
  std::string describe_reply(std::string_view name, bool is_query, std::string_view reply) const;
  // The state of a machine of this version, shortened.
  std::string describe_state(const AnyMachine& machine, bool is_old) const;

 private:
  std::string run(AnyMachine& machine, const Subject& version, const Step& step) const;
  std::vector<std::string> snapshot(const AnyMachine& machine, const Subject& version) const;
  // Returns null if this version cannot decode the snapshot.
  std::shared_ptr<AnyMachine> restore(const std::vector<std::string>& slices, const Subject& writer,
                                      const Subject& reader) const;
  std::uint64_t check_state(const std::string& when);
  std::uint64_t check_old_state(const std::string& when) const;
  void check_old_reply(const Step& step, const std::string& reply,
                       const std::string& old_reply) const;
  std::optional<std::string> ask(bool is_old, std::size_t request, std::string_view body,
                                 const Context& context) const;
  void check_other_version(bool is_old, std::size_t request, std::string_view body,
                           const Context& context, const std::string& reply) const;
  // timer_checks.cpp
  void check_timers_of_old() const;
  void check_turn_of_timer(const Step& step) const;
  void check_progress_of_timer(const Step& step, const std::vector<std::string>& before) const;
  void check_next_timer(AnyMachine& restored, const std::vector<std::string>& slices,
                        const std::string& when) const;

  void check_invariant(const std::string& when) const;

  const Subject& subject_;
  const Subject* const old_;
  std::shared_ptr<AnyMachine> first_;
  std::shared_ptr<AnyMachine> second_;
  std::shared_ptr<AnyMachine> old_copy_;
  std::uint32_t version_ = 1;  // of the group
  Context context_;            // of the last step
  bool was_timer_ = false;
  std::size_t unchecked_left_ = 0;  // steps until the state is checked again
};

}  // namespace piccolo::replication::detail
