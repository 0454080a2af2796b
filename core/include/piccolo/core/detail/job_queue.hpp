#pragma once

// Assigns offloaded jobs to workers, in the same way in both worlds. It is not thread-safe.
//
// Jobs normally run in the order of their arrival, and a job leaves the queue when its caller gives
// up. While callers give up, the newest job goes first, because it can still be in time. Jobs with
// `IfCanceled::run` stay in the queue, and always keep their order.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "piccolo/core/detail/overload_order.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::detail {

class JobQueue {
 public:
  // A world may derive from this, to keep more about a job.
  struct Entry {
    std::shared_ptr<Job> job;
  };

  using Taker = std::function<void(std::shared_ptr<Entry>)>;

  // Calls `start_worker` if fewer than `workers` are busy, and otherwise queues the job.
  void add(std::shared_ptr<Entry> entry, std::size_t workers, const Taker& start_worker);
  // For a worker that has finished a job. If it gets null, it counts as free.
  std::shared_ptr<Entry> next() noexcept;
  // See `Workers::abandon`.
  void abandon(Job& job) noexcept;
  // Drops all jobs that have no worker.
  void clear() noexcept;

  std::size_t size() const noexcept { return in_order_.size() + droppable_.size(); }
  // `TimePoint::max()` if no job waits.
  TimePoint oldest_arrival() const noexcept;

 private:
  using Jobs = std::map<std::uint64_t, std::shared_ptr<Entry>>;  // by ticket

  Jobs in_order_;        // those with `IfCanceled::run`
  Jobs droppable_;       // the others; a task waits for each
  OverloadOrder order_;  // of `droppable_`
  std::uint64_t tickets_ = 0;
  std::size_t busy_ = 0;
};

}  // namespace piccolo::detail
