#pragma once

// Assigns offloaded jobs to workers, in the same way in both worlds. It is not thread-safe.
//
// Jobs normally run in the order of their arrival, even if their callers have given up. Under
// lasting overload, the workers would then only do work that nobody waits for. So once a large
// backlog of canceled jobs has built up, the queue sheds load: it drops canceled jobs, and prefers
// the newest of the others, which can still be in time. `Job::if_canceled` can fix either
// behaviour for a job.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "piccolo/core/detail/overload_order.hpp"
#include "piccolo/core/detail/workers.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::detail {

class JobQueue {
 public:
  // A world may derive from this, to keep more about a job.
  struct Entry {
    std::shared_ptr<Job> job;
  };

  using Taker = std::function<void(std::shared_ptr<Entry>)>;

  // `discard` gets each entry of a backlog that is dropped. Without it, they are destroyed at once.
  explicit JobQueue(Taker discard = nullptr) noexcept : discard_(std::move(discard)) {}

  // Calls `start_worker` if fewer than `workers` are busy, and otherwise queues the job.
  void add(std::shared_ptr<Entry> entry, std::size_t workers, const Taker& start_worker);
  // For a worker that has finished a job. If it gets null, it counts as free.
  std::shared_ptr<Entry> next() noexcept;
  // See `Workers::abandon`.
  std::uint64_t abandon(const Job& job, TimePoint now) noexcept;
  // Drops all jobs that have no worker.
  void clear() noexcept;

  std::size_t size() const noexcept { return in_order_.size() + droppable_.size(); }
  // `TimePoint::max()` if no job waits.
  TimePoint oldest_arrival() const noexcept;

 private:
  struct Waiting {
    std::shared_ptr<Entry> entry;
    bool is_in_backlog = false;
  };
  using Jobs = std::map<std::uint64_t, Waiting>;  // by ticket

  // Counts the canceled jobs that overload may drop. It starts anew whenever none is left.
  struct Backlog {
    bool is_large() const noexcept;

    std::size_t size = 0;
    std::size_t peak = 0;
    std::size_t started = 0;  // canceled jobs that workers have taken
  };

  std::shared_ptr<Entry> take(Jobs& jobs, Jobs::iterator which) noexcept;
  std::size_t drop_backlog() noexcept;

  const Taker discard_;
  Jobs in_order_;
  Jobs droppable_;  // a task waits for each
  Backlog backlog_;
  OverloadOrder order_;  // of `droppable_`
  TimePoint sheds_until_ = TimePoint::min();
  RareLine warning_{LogLevel::warn};
  std::uint64_t dropped_ = 0;
  std::uint64_t tickets_ = 0;
  std::size_t busy_ = 0;
};

}  // namespace piccolo::detail
