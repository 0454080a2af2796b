#pragma once

// Finds the optional members of a state machine and its requests, and warns about members that have
// such a name but do not fit. Those compile, and are ignored.

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "piccolo/replication/state_machine.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

// These only accept constants, so they rule out a data member of the same name first.
template <class R>
concept HasSince = !requires {
  requires std::is_member_pointer_v<decltype(&R::since)>;
} && requires { typename std::integral_constant<bool, static_cast<std::uint32_t>(R::since) == 0>; };
template <class M>
concept HasVersion =
    !requires { requires std::is_member_pointer_v<decltype(&M::version)>; } && requires {
      typename std::integral_constant<bool, static_cast<std::uint32_t>(M::version) == 0>;
    };

template <class R>
consteval std::uint32_t since_of() {
  if constexpr (HasSince<R>) return R::since;
  return 1;
}

template <class M>
consteval std::uint32_t version_of() {
  if constexpr (HasVersion<M>) return M::version;
  return 1;
}

template <class M>
concept HasSlices = requires(const M& constant, M& machine, std::string_view slice) {
  { constant.snapshot()() } -> std::convertible_to<std::string>;
  machine.restore(slice);
};

template <class M>
concept HasUpgrade = requires(M& machine, std::uint32_t version) { machine.upgrade(version); };

// These go by the types of the constants, so that no struct gets them by accident.
template <class M>
concept HasTimers = std::same_as<decltype(&M::timers), const Timers*>;
template <class Q>
concept IsWatch = std::same_as<decltype(&Q::watch), const Watch*>;

template <class M>
concept HasTimerFunctions = requires(const M& constant, M& machine, const Context& context) {
  { constant.next_timer() } -> std::convertible_to<std::optional<Duration>>;
  { machine.on_timer(context) } -> std::same_as<void>;
};
template <class M>
concept RunsTimers = HasTimers<M> && HasTimerFunctions<M>;
template <class M, class Q>
concept HasCondition = requires(const M& machine, const Q& query) {
  { machine.can_answer(query) } -> std::same_as<bool>;
};

// If `M` has one of these names in any form, even a private or overloaded one, it is ambiguous in
// `BothNames<M>`. A virtual destructor could be `final`, which would forbid deriving from `M`.
struct OptionalNames {
  int upgrade, snapshot, restore;
};
template <class M>
concept CanBeBase = std::is_class_v<M> && !std::is_final_v<M> && !std::has_virtual_destructor_v<M>;
template <class M>
struct BothNames : std::conditional_t<CanBeBase<M>, M, std::tuple<>>, OptionalNames {};

template <class M>
concept NamesUpgrade = requires { &M::upgrade; } || !requires { &BothNames<M>::upgrade; };
template <class M>
concept NamesSnapshot = requires { &M::snapshot; } || !requires { &BothNames<M>::snapshot; };
template <class M>
concept NamesRestore = requires { &M::restore; } || !requires { &BothNames<M>::restore; };

// Nothing is deduced from braces, so these do not instantiate an unrelated template of the user's.
template <class M, class R>
concept HasPlainCondition = requires(const M& machine, const R& request) {
  machine.can_answer({request});
  static_cast<bool (M::*)(const R&) const>(&M::can_answer);
};
template <class M>
concept HasPlainTimerFunctions = requires(M& machine, const Context& context) {
  machine.on_timer({context});
} && HasTimerFunctions<M>;

// Whether something that is named like a constant of the library is ordinary data of `T`.
template <class T, class Pointer>
bool is_ordinary_data([[maybe_unused]] Pointer member) {
  if constexpr (!std::is_member_object_pointer_v<Pointer>) {
    return false;
  } else if constexpr (rpc::detail::HasFields<T>) {
    const auto whole = std::make_unique<T>();
    [[maybe_unused]] const void* const place = std::addressof((*whole).*member);
    return std::apply([&](auto&... each) { return ((place == std::addressof(each)) || ...); },
                      rpc::detail::fields_of(*whole));
  } else {
    return true;
  }
}

template <class M, class R>
void add_near_misses_of_request([[maybe_unused]] std::vector<std::string>& warnings) {
  if constexpr (!IsWatch<R> && HasPlainCondition<M, R>) {
    warnings.push_back("`can_answer` is never called for `" + std::string(R::name) +
                       "`; give that query a `static constexpr replication::Watch watch{};`");
  }
  if constexpr (!HasSince<R> && requires { &R::since; }) {
    if (detail::is_ordinary_data<R>(&R::since)) return;
    warnings.push_back("the member `since` of the request `" + std::string(R::name) +
                       "` is ignored; declare it as `static constexpr int since`, or list it in "
                       "`fields()` if it is data");
  }
}

template <class M, class... Requests>
std::vector<std::string> near_misses_of() {
  std::vector<std::string> warnings;
  if constexpr (NamesUpgrade<M> && !HasUpgrade<M>) {
    warnings.emplace_back(
        "the member `upgrade` is never called; declare it as a public `void upgrade(std::uint32_t "
        "version)`, or rename it");
  }
  if constexpr ((NamesSnapshot<M> || NamesRestore<M>) && !HasSlices<M>) {
    warnings.emplace_back(
        "snapshots use `fields()`, and never call `snapshot` or `restore`; slices need both a "
        "`snapshot() const` that returns a function, and a `restore(std::string_view)`");
  }
  if constexpr (!HasVersion<M> && requires { &M::version; }) {
    if (!detail::is_ordinary_data<M>(&M::version)) {
      warnings.emplace_back(
          "the member `version` is ignored; declare it as `static constexpr int version`, or list "
          "it in `fields()` if it is data");
    }
  }
  if constexpr (!HasTimers<M> && HasPlainTimerFunctions<M>) {
    warnings.emplace_back(
        "`on_timer` is never called; add a `static constexpr replication::Timers timers{};`");
  }
  (detail::add_near_misses_of_request<M, Requests>(warnings), ...);
  return warnings;
}

}  // namespace piccolo::replication::detail
