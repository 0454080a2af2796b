#pragma once

// race(executor, a, b, ...): runs two or more tasks or operations concurrently and returns the
// result of the one that ends first. The others are canceled and awaited, and their results are
// dropped. If a task throws, `race` drops all results and rethrows the exception.
//
// Among single calls, such as `box.receive()`, `mutex.lock()` and `stream.read_line()`, at most one
// takes effect, and that one wins. What the others would have consumed stays where it was. The same
// holds for a task whose only effect is its last operation.
//
// File calls, jobs, RPC calls, partly sent writes and the earlier steps of a task cannot be
// withdrawn, so a loser may have done those. A losing `connect` closes its connection.

#include <functional>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/core/detail/racer.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

namespace detail {

template <class... T>
using RaceOutcome = std::variant<std::conditional_t<std::is_void_v<T>, std::monostate, T>...>;

template <class Outcome>
struct RaceState {
  explicit RaceState(Fiber& opener) noexcept : race(opener), scope(opener.executor()) {}

  std::optional<Outcome> winner;
  Race race;
  Scope scope;
};

template <std::size_t Index, class Outcome, class T>
Task<void> run_racer(Task<T> task, RaceState<Outcome>* state) {
  Fiber* const fiber = co_await this_fiber();
  Racer racer(state->race, *fiber);
  const auto wins = [&] {
    state->scope.cancel();
    return racer.end();
  };
  try {
    if constexpr (std::is_void_v<T>) {
      co_await std::move(task);
      if (wins()) state->winner.emplace(std::in_place_index<Index>);
    } else {
      T result = co_await std::move(task);
      if (wins()) state->winner.emplace(std::in_place_index<Index>, std::move(result));
    }
  } catch (...) {
    wins();  // so that no racer stays held
    throw;
  }
}

template <std::size_t... Index, class Outcome, class... T>
void spawn_racers(std::index_sequence<Index...>, RaceState<Outcome>* state, Task<T>... tasks) {
  (state->scope.spawn(detail::run_racer<Index>(std::move(tasks), state)), ...);
}

template <class T>
Task<T> as_task(Task<T> task) noexcept {
  return task;
}

template <OperationDescription D>
Task<Awaited<D>> as_task(D operation) {
  if constexpr (std::is_void_v<Awaited<D>>) {
    co_await std::move(operation);
  } else {
    auto result = co_await std::move(operation);
    co_return result;
  }
}

template <class... T>
Task<RaceOutcome<T...>> race_tasks(Executor& executor, Task<T>... tasks) {
  Fiber* const fiber = co_await this_fiber();
  PICCOLO_ASSERT(&fiber->executor() == &executor, "`race` needs the executor of its own task");
  RaceState<RaceOutcome<T...>> state(*fiber);
  detail::spawn_racers(std::index_sequence_for<T...>(), &state, std::move(tasks)...);
  co_await state.scope.join();
  if (state.race.was_interrupted()) fiber->gives_up();
  co_return std::move(*state.winner);
}

// The parameters of the overload that explains a missing executor.
struct AnyRacer {
  AnyRacer() = default;
  template <class Awaitable>
  constexpr AnyRacer(const Awaitable&) noexcept {}  // NOLINT(google-explicit-constructor)
};
struct MissingExecutor {
  template <class Awaitable, class = Awaited<Awaitable>>
  constexpr MissingExecutor(const Awaitable&) noexcept {  // NOLINT(google-explicit-constructor)
    static_assert(sizeof(Awaitable) == 0,
                  "the first argument must be the executor: write `race(env.executor, a, b)`");
  }
};

}  // namespace detail

// Runs tasks or operations concurrently, returns the first result, and cancels the others.
// The index of the variant identifies the task that ended first. `std::monostate` stands for
// `void`.
template <class A, class B>
Task<detail::RaceOutcome<A, B>> race(Executor& executor, Task<A> first, Task<B> second) {
  return detail::race_tasks(executor, std::move(first), std::move(second));
}

// The same for more tasks. Programs for 0.3.0 may have such a `race` of their own. The conversion
// of the executor lets theirs win overload resolution.
template <class... T>
  requires(sizeof...(T) > 2)
Task<detail::RaceOutcome<T...>> race(std::reference_wrapper<Executor> executor, Task<T>... tasks) {
  return detail::race_tasks(executor.get(), std::move(tasks)...);
}

// The same for operations, alone or among tasks.
template <class... Awaitable>
  requires(sizeof...(Awaitable) >= 2 && (OperationDescription<Awaitable> || ...))
Task<detail::RaceOutcome<detail::Awaited<Awaitable>...>> race(
    std::reference_wrapper<Executor> executor, Awaitable... racers) {
  return detail::race_tasks(executor.get(), detail::as_task(std::move(racers))...);
}

// This overload only explains a missing executor. A call of it does not compile.
Task<detail::RaceOutcome<void, void>> race(detail::MissingExecutor first, detail::AnyRacer second,
                                           detail::AnyRacer third = {});

}  // namespace piccolo
