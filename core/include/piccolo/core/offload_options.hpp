#pragma once

// `offload` with a choice of what happens to work whose caller gives up while it is still queued.
//
//   const OffloadOptions must_run{.if_canceled = OffloadOptions::IfCanceled::run};
//   co_await offload(env, append_to_audit_log, must_run);

#include <utility>

#include "piccolo/core/offload.hpp"

namespace piccolo {

// The options of one call of `offload`.
struct OffloadOptions {
  using IfCanceled = detail::Job::IfCanceled;

  // `run`: canceled work always runs, in order. The queue then has no limit.
  //
  // `drop`: canceled work leaves the queue at once, without a warning. While callers give up, the
  // newest such work goes first, because it can still be in time.
  //
  // `run_unless_overloaded`: like `run`, until more than 2,000 canceled jobs wait, or until 100
  // wait and their number still grows although the workers have already started 100 others. Then
  // it is like `drop`, but with a warning, until nothing has been dropped for ten seconds.
  //
  // Work that has a worker always runs to its end.
  IfCanceled if_canceled = IfCanceled::run_unless_overloaded;
};

template <class Work>
[[nodiscard]] auto offload(Env& env, Work work, OffloadOptions options) {
  return detail::offload_with(env, std::move(work), options.if_canceled);
}

}  // namespace piccolo
