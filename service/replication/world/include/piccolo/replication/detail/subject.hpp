#pragma once

// One version of the state machine under test, with its workload and invariant, without their
// types.

#include <concepts>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/core/random.hpp"
#include "piccolo/replication/detail/machine_of.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::replication::detail {

// What the user's own checks can see of a run.
class AnyGroup {
 public:
  virtual const AnyMachine& latest() const = 0;
  virtual void eventually(std::string name, sim::Condition comes_true, sim::State state) const = 0;

 protected:
  ~AnyGroup() = default;
};

struct DrawnRequest {
  std::size_t request = 0;  // an index into `MachineType::requests`
  std::string body;
};

// Each machine that these functions get was created by `type`.
struct Subject {
  MachineType type;
  std::function<DrawnRequest(Draws&, const AnyMachine& latest)> workload;
  // Returns nothing if the invariant holds. Otherwise the text may be empty.
  std::function<std::optional<std::string>(const AnyMachine&, const Context&)> complaint;
  bool (*are_equal)(const AnyMachine&, const AnyMachine&) = nullptr;
  rpc::detail::Shape shape = nullptr;                            // of its fields
  std::function<void(sim::Simulation&, const AnyGroup&)> build;  // may be null
};

template <class M>
const M& state_in(const AnyMachine& machine) noexcept {
  return static_cast<const MachineOf<M>&>(machine).state();
}

template <class M, class Workload>
Request<M> draw_request(const Workload& workload, Draws& draws, const M& latest) {
  if constexpr (std::is_invocable_r_v<Request<M>, const Workload&, Draws&>) {
    return workload(draws);
  } else {
    static_assert(std::is_invocable_r_v<Request<M>, const Workload&, Draws&, const M&>,
                  "a workload takes a `Draws&`, and returns a `replication::Request<M>`");
    return workload(draws, latest);
  }
}

template <class M, class Invariant>
auto call_invariant(const Invariant& invariant, const M& state,
                    [[maybe_unused]] const Context& context) {
  if constexpr (std::is_invocable_v<const Invariant&, const M&>) {
    return invariant(state);
  } else {
    return invariant(state, context);
  }
}

template <class M, class Workload, class Invariant>
Subject subject_of(Workload workload, Invariant invariant) {
  static_assert(std::equality_comparable<M>,
                "the world compares states, so add `bool operator==(const M&) const = default;` to "
                "the state machine and to the structs in it");
  static_assert(std::is_invocable_v<const Invariant&, const M&> ||
                    std::is_invocable_v<const Invariant&, const M&, const Context&>,
                "an invariant takes a `const M&`, and returns a bool or a string");
  Subject subject;
  subject.type = MachineOf<M>::type();
  subject.workload = [workload = std::move(workload)](Draws& draws, const AnyMachine& latest) {
    const Request<M> request = detail::draw_request(workload, draws, state_in<M>(latest));
    const auto encode = []<class R>(const R& each) { return rpc::Codec<R>::encode(each); };
    return DrawnRequest{request.index(), std::visit(encode, request)};
  };
  subject.complaint = [invariant = std::move(invariant)](const AnyMachine& machine,
                                                         const Context& context) {
    const auto verdict = detail::call_invariant(invariant, state_in<M>(machine), context);
    if constexpr (std::is_convertible_v<decltype(verdict), std::string_view>) {
      const std::string_view text = verdict;
      return text.empty() ? std::nullopt : std::optional(std::string(text));
    } else {
      return verdict ? std::nullopt : std::optional(std::string());
    }
  };
  subject.are_equal = [](const AnyMachine& one, const AnyMachine& other) {
    return state_in<M>(one) == state_in<M>(other);
  };
  subject.shape = rpc::detail::shape_of<M>();
  return subject;
}

sim::WorldDescription make_world(Subject subject, std::optional<Subject> old);

}  // namespace piccolo::replication::detail
