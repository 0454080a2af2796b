#pragma once

// Refuses near misses. A near miss is a member of a state machine or request that has the name of
// an optional member, but does not fit. The library would ignore it, and so, for example, move to a
// new version without converting the state. Ordinary data may have these names.

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/replication/detail/optional_members.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

// If `M` has one of these names in any form, even a private or overloaded one, it is ambiguous in
// `BothNames<M>`. A virtual destructor could be `final`, which would forbid deriving from `M`.
struct OptionalNames {
  int version, upgrade, snapshot, restore, sliced_since, applies_during_snapshot;
  int next_timer, on_timer, since;
};
template <class M>
concept CanBeBase = std::is_class_v<M> && !std::is_final_v<M> && !std::has_virtual_destructor_v<M>;
template <class M>
struct BothNames : std::conditional_t<CanBeBase<M>, M, std::tuple<>>, OptionalNames {};

template <class Pointer>
concept ToData = std::is_member_object_pointer_v<Pointer>;

// Each of these is true if `M` has that name for anything but a public data member.
template <class M>
concept NamesUpgrade = !requires {
  { &M::upgrade } -> ToData;
} && (requires { &M::upgrade; } || !requires { &BothNames<M>::upgrade; });
template <class M>
concept NamesSnapshot = !requires {
  { &M::snapshot } -> ToData;
} && (requires { &M::snapshot; } || !requires { &BothNames<M>::snapshot; });
template <class M>
concept NamesRestore = !requires {
  { &M::restore } -> ToData;
} && (requires { &M::restore; } || !requires { &BothNames<M>::restore; });
template <class M>
concept NamesNextTimer = !requires {
  { &M::next_timer } -> ToData;
} && (requires { &M::next_timer; } || !requires { &BothNames<M>::next_timer; });
template <class M>
concept NamesOnTimer = !requires {
  { &M::on_timer } -> ToData;
} && (requires { &M::on_timer; } || !requires { &BothNames<M>::on_timer; });

template <class M>
concept NamesVersion = requires { &M::version; } || !requires { &BothNames<M>::version; };

template <class M>
concept HidesSnapshotConstant =
    (!requires { M::sliced_since; } && !requires { &BothNames<M>::sliced_since; }) ||
    (!requires { M::applies_during_snapshot; } &&
     !requires { &BothNames<M>::applies_during_snapshot; });

template <class R>
concept HidesSince = !requires { R::since; } && !requires { &BothNames<R>::since; };

template <class M>
concept UpgradesInCoroutine = HasUpgrade<M> && requires(M& machine, std::uint32_t version) {
  typename std::type_identity_t<decltype(machine.upgrade(version))>::promise_type;
};

// Nothing is deduced from braces, so these checks do not instantiate an unrelated template of the
// user's.
template <class M>
concept HasEitherTimerFunction = requires(M& machine, const Context& context) {
  machine.on_timer({context});
} || requires(M& machine) {
  { machine.next_timer() } -> std::same_as<std::optional<Duration>>;
};
template <class M>
concept MeansTimers = std::same_as<std::remove_cv_t<decltype(M::timers)>, Timers> ||
                      (NamesNextTimer<M> && NamesOnTimer<M> && HasEitherTimerFunction<M>);

template <class M, class Function>
concept HasConditionOfType = requires { static_cast<Function M::*>(&M::can_answer); };
template <class M, class Q>
concept HasOwnCondition =
    requires(M& machine, const Q& query) { machine.can_answer({query}); } &&
    (HasConditionOfType<M, bool(const Q&) const> || HasConditionOfType<M, bool(const Q&)> ||
     HasConditionOfType<M, bool(Q) const> || HasConditionOfType<M, bool(Q)>);

// The `can_answer` of a query can also be meant for a watch that is derived from that query.
template <class Q, class... Queries>
concept IsBaseOfWatch = ((IsWatch<Queries> && std::derived_from<Queries, Q>) || ...);
template <class M, class Q, class... Queries>
concept MeansWatch = std::same_as<std::remove_cv_t<decltype(Q::watch)>, Watch> ||
                     (HasOwnCondition<M, Q> && !IsBaseOfWatch<Q, Queries...>);

// Whether `fields()` should tie a data member of `T` that could be meant as a constant instead.
template <class T, class Value>
concept IsNumberInFields = std::is_integral_v<Value> && rpc::detail::HasFields<T> && !HasSlices<T>;

// Whether a member that is named `version` or `since`, and is no constant, can be ordinary data.
// The compiler can only see the types in `fields()`, and not which members it ties.
template <class T, class Pointer>
consteval bool can_be_data() {
  if constexpr (!ToData<Pointer>) {
    return false;
  } else {
    using Value = std::remove_reference_t<decltype(std::declval<T&>().*std::declval<Pointer>())>;
    if constexpr (IsNumberInFields<T, Value>) {
      return is_listed<Value&, decltype(std::declval<T&>().fields())>;
    } else {
      return !std::is_const_v<Value>;
    }
  }
}

// Decides what `can_be_data` has to leave open. The linter reports such a member too, but a program
// can be built without the linter.
template <class T, class Pointer>
bool is_data([[maybe_unused]] Pointer member) {
  if constexpr (ToData<Pointer>) {
    if constexpr (IsNumberInFields<T, std::remove_cvref_t<decltype(std::declval<T&>().*member)>>) {
      const auto whole = std::make_unique<T>();
      [[maybe_unused]] const void* const place = std::addressof((*whole).*member);
      return std::apply([&](auto&... each) { return ((place == std::addressof(each)) || ...); },
                        rpc::detail::fields_of(*whole));
    }
  }
  return true;
}

template <class M>
void refuse_near_version() {
  if constexpr (!HasVersion<M> && NamesVersion<M> && HasUpgrade<M>) {
    static_assert(
        HasVersion<M>,
        "`upgrade` would never be called: declare `version` as a public `static constexpr "
        "int version`, and rename any data member that has this name");
  } else if constexpr (!HasVersion<M> && requires { &M::version; }) {
    static_assert(detail::can_be_data<M, decltype(&M::version)>(),
                  "this `version` would be ignored: declare it as `static constexpr int version`. "
                  "If it is data, list it in `fields()`, or rename it");
    PICCOLO_ASSERT(
        detail::is_data<M>(&M::version),
        "the state machine's `version` would be ignored: declare it as `static constexpr "
        "int version`. If it is data, list it in `fields()`, or rename it");
  }
}

template <class R>
void refuse_near_since() {
  static_assert(!HidesSince<R>, "a private `since` would be ignored: make it public, or rename it");
  if constexpr (!HasSince<R> && requires { &R::since; }) {
    static_assert(
        detail::can_be_data<R, decltype(&R::since)>(),
        "this `since` would be ignored: declare it as `static constexpr int since`. If it "
        "is data, list it in `fields()`, or rename it");
    PICCOLO_ASSERT(detail::is_data<R>(&R::since),
                   "the `since` of a request would be ignored: declare it as `static constexpr int "
                   "since`. If it is data, list it in `fields()`, or rename it");
  }
}

template <class M, class Q, class... Queries>
void refuse_near_watch() {
  static_assert(
      IsWatch<Q> || !MeansWatch<M, Q, Queries...>,
      "`can_answer` would never be called for this query: give the query a public `static "
      "constexpr replication::Watch watch{};`, or rename the function");
}

template <class M, class... Commands, class... Queries>
void refuse_near_misses(std::type_identity<std::tuple<Commands...>> /*commands*/,
                        std::type_identity<std::tuple<Queries...>> /*queries*/) {
  static_assert(HasUpgrade<M> || !NamesUpgrade<M>,
                "this `upgrade` would never be called: declare it as a public `void "
                "upgrade(std::uint32_t version)`, or rename it");
  static_assert(!UpgradesInCoroutine<M>,
                "`upgrade` cannot be a coroutine, because nothing would await it: let it return "
                "`void`");
  static_assert(HasSlices<M> || !(NamesSnapshot<M> || NamesRestore<M>),
                "`snapshot` and `restore` would never be called: declare both a public `snapshot() "
                "const` that returns a function for the slices, and a public "
                "`restore(std::string_view)`, or rename them");
  static_assert(!HidesSnapshotConstant<M>,
                "a private `sliced_since` or `applies_during_snapshot` would be ignored: make it "
                "public");
  static_assert(HasTimers<M> || !MeansTimers<M>,
                "`on_timer` would never be called: add a public `static constexpr "
                "replication::Timers timers{};`, or rename the function");
  detail::refuse_near_version<M>();
  (detail::refuse_near_since<Commands>(), ...);
  (detail::refuse_near_since<Queries>(), ...);
  (detail::refuse_near_watch<M, Queries, Queries...>(), ...);
}

}  // namespace piccolo::replication::detail
