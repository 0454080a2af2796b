#pragma once

// offload(env, work): calls a function that blocks or computes for long, off the event loop.
//
//   auto work = [text = request.text] { return expensive_digest(text); };
//   const Result<Digest> digest = co_await offload(env, std::move(work));
//
// For real, it runs on one of `RealOptions::workers` threads. In a simulation it runs at a moment
// that the seed chooses, and its result arrives later; together, that takes up to 200 ms. There, it
// is never interrupted, so a simulation finds no data race in it.
//
// `work` must own all that it uses, and must not use `Env`. It begins when the task is awaited. A
// cancellation ends the wait with `operation_canceled`, but not the work, whose result is then
// dropped. The queue has no limit, so a handler that clients can cancel should wait in
// `with_grace`: then its work counts as an open request. Work that has not begun when the process
// ends is dropped too. An exception of `work` is rethrown.

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {
namespace detail {

Task<Result<void>> run_job(Env& env, std::shared_ptr<Job> job);

template <class Work, class T>
struct JobOf final : Job {
  explicit JobOf(Work from) : work(std::move(from)) {}
  void call() override {
    if constexpr (std::is_void_v<T>) {
      work();
      result.emplace();
    } else {
      result.emplace(std::in_place, work());
    }
  }

  Work work;
  std::optional<Result<T>> result;
};

template <class Work, class T>
Task<Result<T>> await_job(Env& env, std::shared_ptr<JobOf<Work, T>> job) {
  const Result<void> done = co_await run_job(env, job);
  if (!done) co_return failure(done.error());
  co_return std::move(*job->result);
}

template <class T>
inline constexpr bool is_task = false;
template <class T>
inline constexpr bool is_task<Task<T>> = true;

}  // namespace detail

// Returns `Task<Result<T>>`, where `work()` returns `T`.
template <class Work>
[[nodiscard]] auto offload(Env& env, Work work) {
  if constexpr (std::is_invocable_v<Work&>) {
    using T = std::remove_cvref_t<std::invoke_result_t<Work&>>;
    static_assert(!detail::is_task<T>,
                  "offload needs a plain function: await a Task, or spawn it in a Scope");
    return detail::await_job(env, std::make_shared<detail::JobOf<Work, T>>(std::move(work)));
  } else {
    static_assert(
        sizeof(Work) == 0,
        "offload needs a function without parameters: pass `[input] { return f(input); }`");
    return detail::run_job(env, nullptr);
  }
}

}  // namespace piccolo
