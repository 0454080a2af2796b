#pragma once

// Finds the optional members of a state machine and its requests. near_misses.hpp refuses members
// that have such a name but do not fit.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "piccolo/replication/state_machine.hpp"

namespace piccolo::replication::detail {

template <class T, class Tuple>
inline constexpr bool is_listed = false;
template <class T, class... Listed>
inline constexpr bool is_listed<T, std::tuple<Listed...>> = (std::same_as<T, Listed> || ...);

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

}  // namespace piccolo::replication::detail
