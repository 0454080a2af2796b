#pragma once

// offload(env, work): calls a function that blocks or computes for long, off the event loop.
//
//   auto work = [text = request.text] { return expensive_digest(text); };
//   const Result<Digest> digest = co_await offload(env, std::move(work));
//
// It runs on one of four workers: see `RealOptions::workers` and `Simulation::set_workers`. In a
// simulation, the seed chooses when it runs and when its result arrives; by default, that takes up
// to 200 ms in all. There, it is never interrupted, so a simulation finds no data race in it.
//
// `work` must own all that it uses, and must not use `Env`. It is queued when the task is awaited.
// The oldest work goes first, except while callers give up: then the newest does, because it can
// still be in time. An exception of `work` is rethrown.
//
// A cancellation ends the wait with `operation_canceled`. Work that has started runs to its end,
// and other work never runs; offload_options.hpp has an option to run it anyway. Work that has not
// started when the process ends is dropped too.
//
// Workers have the signal mask of the loop that first calls this, and programs that they start
// inherit it. A write to a closed pipe fails there with EPIPE, and does not end the process.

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

template <class Work>
auto offload_with(Env& env, Work work, Job::IfCanceled if_canceled) {
  if constexpr (std::is_invocable_v<Work&>) {
    using T = std::remove_cvref_t<std::invoke_result_t<Work&>>;
    static_assert(!is_task<T>,
                  "offload needs a plain function: await a Task, or spawn it in a Scope");
    auto job = std::make_shared<JobOf<Work, T>>(std::move(work));
    job->if_canceled = if_canceled;
    return detail::await_job(env, std::move(job));
  } else {
    static_assert(
        sizeof(Work) == 0,
        "offload needs a function without parameters: pass `[input] { return f(input); }`");
    return detail::run_job(env, nullptr);
  }
}

}  // namespace detail

// Runs a function that blocks or computes for a long time on a worker thread.
// Returns `Task<Result<T>>`, where `work()` returns `T`.
template <class Work>
[[nodiscard]] auto offload(Env& env, Work work) {
  return detail::offload_with(env, std::move(work), detail::Job::IfCanceled::drop);
}

}  // namespace piccolo
