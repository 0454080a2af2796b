#pragma once

// with_grace(clock, 500ms, work): runs `work` even if this task is canceled, for example a last
// sync after SIGTERM. `work` is an operation (`log.sync()`) or a task.
//
// `work` does not notice the cancellation for `grace`, counted from the cancellation or from this
// call, whichever is later. Then it is canceled, and awaited, and the result is `timed_out`. The
// caller stays canceled, so its loops still end. Without a cancellation, there is no time limit. A
// crash or a second signal ends `work` at once.
//
// The type of the result is that of `with_timeout`. An exception of `work` is rethrown.

#include <optional>
#include <type_traits>
#include <utility>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/race.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace detail {

// Runs `work` in a fiber of its own, and cancels that `grace` later than the caller.
Task<void> run_with_grace(Clock& clock, Duration grace, Task<void> work);

template <class T, class Outcome>
Task<void> keep_outcome(Task<T> work, std::optional<Outcome>* outcome) {
  const Fiber* const fiber = co_await this_fiber();
  if constexpr (std::is_void_v<T>) {
    co_await std::move(work);
    if (!fiber->was_interrupted()) outcome->emplace();
  } else if constexpr (CanFail<T>) {
    T result = co_await std::move(work);
    if (result || !fiber->cancel_requested() || !is_canceled(result.error()))
      outcome->emplace(std::move(result));
  } else {
    T value = co_await std::move(work);
    if (!fiber->was_interrupted()) outcome->emplace(std::in_place, std::move(value));
  }
}

template <class T, class Outcome = std::conditional_t<CanFail<T>, T, Result<T>>>
Task<Outcome> await_with_grace(Clock& clock, Duration grace, Task<T> work) {
  std::optional<Outcome> outcome;
  co_await run_with_grace(clock, grace, detail::keep_outcome(std::move(work), &outcome));
  if (outcome) co_return std::move(*outcome);
  Fiber* const fiber = co_await this_fiber();
  fiber->gives_up();
  co_return failure(std::errc::timed_out);
}

}  // namespace detail

// Lets some work, such as a last sync, go on for a while after its task is canceled.
template <class Awaitable>
[[nodiscard]] auto with_grace(Clock& clock, SaturatedDuration grace, Awaitable work) {
  if constexpr (requires { typename detail::Awaited<Awaitable>; }) {
    return detail::await_with_grace(clock, grace, detail::as_task(std::move(work)));
  } else {
    static_assert(sizeof(Awaitable) == 0,
                  "with_grace needs a Task or an operation of Piccolo: call the function, as in "
                  "`with_grace(env.clock, 1s, log.sync())`");
    return detail::await_with_grace(clock, grace, detail::as_task(clock.sleep_for(grace)));
  }
}

}  // namespace piccolo
