#pragma once

// `offload` with a choice of what happens to work whose caller gives up before it has started.
//
//   const OffloadOptions must_run{.if_canceled = OffloadOptions::IfCanceled::run};
//   co_await offload(env, append_to_audit_log, must_run);

#include <utility>

#include "piccolo/core/offload.hpp"

namespace piccolo {

// The options of one call of `offload`.
struct OffloadOptions {
  using IfCanceled = detail::Job::IfCanceled;

  // `drop`: canceled work that has not started never runs.
  // `run`: it still runs, in order. The queue then has no limit.
  IfCanceled if_canceled = IfCanceled::drop;
};

template <class Work>
[[nodiscard]] auto offload(Env& env, Work work, OffloadOptions options) {
  return detail::offload_with(env, std::move(work), options.if_canceled);
}

}  // namespace piccolo
