#pragma once

// What a struct needs in order to be replicated: docs/reference/replication.md.
//
//   struct Counter {
//     static constexpr std::string_view name = "Counter";
//     using Commands = std::tuple<Add>;
//     using Queries = std::tuple<Get>;
//
//     std::uint64_t value = 0;
//     auto fields() { return std::tie(value); }
//     bool operator==(const Counter&) const = default;
//
//     std::uint64_t apply(const Add& add) { return value += add.amount; }
//     std::uint64_t query(const Get&) const { return value; }
//   };
//
// Commands and queries are RPC requests: each has a `name`, a `Reply` and `fields()`. Every member
// applies the same commands in the same order, so `apply` must depend on nothing but the state, the
// command and an optional second parameter `const Context&`. It must not throw, and `query` must
// not change anything.
//
// The struct may also have these members:
//
// * `static constexpr int version`, which is 1 by default. Raise it whenever the commands, the
//   fields or the behaviour change. A new command or query has `static constexpr int since`.
// * `void upgrade(std::uint32_t version)`, which all members call at the same point of the log,
//   once they all know that version.
// * `snapshot() const` and `restore(std::string_view slice)`, instead of `fields()`, for a state
//   that is too large to encode in one piece.
// * `Timers`, and queries that are a `Watch`. A query can also take a `const Context&`.

#include <concepts>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

#include "piccolo/core/time.hpp"

namespace piccolo::replication {

// Gives `apply` the facts that are the same on all members, such as the time.
struct Context {
  // Rises by one with each command and each timer, from 1, and jumps ahead when the group is
  // restored from a backup. So it never repeats.
  std::uint64_t index = 0;
  // The leader's wall clock when it logged the command. It never goes back, and does not follow a
  // clock that is far ahead of a majority's. Use it for dates, and `elapsed` for deadlines.
  WallTime time;
  // The version that the whole group uses. During a rolling upgrade, it is still the old one.
  std::uint32_t version = 1;
  // A steady time that never runs ahead of the real one, whatever the wall clocks say. It stands
  // still while the group is down, and is 0 until the group uses format 2.
  Duration elapsed{0};

  bool operator==(const Context&) const = default;
};

// Asks for timers, as a constant of the state machine:
//
//   static constexpr replication::Timers timers{};
//   std::optional<Duration> next_timer() const;          // in `Context::elapsed`; keep it cheap
//   void on_timer(const replication::Context& context);  // handles what is due, and nothing else
//
// Every member calls `on_timer` at the same place in the log, before any command whose
// `Context::elapsed` has reached `next_timer`. The rules for `apply` hold for both functions. The
// simulation test also calls `on_timer` while nothing is due, and it must then change nothing.
struct Timers {
  std::uint32_t since = 1;  // the first version of the state machine that has timers
};

// Makes a query wait until the state can answer it, as a constant of that query:
//
//   static constexpr replication::Watch watch{};
//   bool can_answer(const ChangesAfter& query) const;  // in the state machine; keep it cheap
//
// The leader does not ask after every command, so `can_answer` must stay true once it is.
struct Watch {
  // Set it if `can_answer` may become false again, and the clients can bear to miss such a state.
  // Otherwise the simulation test reports that.
  bool may_miss = false;
};

// A struct that can be replicated.
template <class M>
concept StateMachine = std::default_initializable<M> && requires {
  std::string_view(M::name);
  std::tuple_size<typename M::Commands>::value;
  std::tuple_size<typename M::Queries>::value;
};

namespace detail {
template <class... Commands, class... Queries>
std::variant<Commands..., Queries...> any_of(std::tuple<Commands...>*, std::tuple<Queries...>*);
}  // namespace detail

// Any command or query of the state machine, as a `std::variant`.
template <StateMachine M>
using Request = decltype(detail::any_of(std::declval<typename M::Commands*>(),
                                        std::declval<typename M::Queries*>()));

}  // namespace piccolo::replication
