#pragma once

// Assigns offloaded jobs to workers, in the same way in both worlds. It is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

#include "piccolo/core/detail/overload_order.hpp"
#include "piccolo/core/detail/workers.hpp"

namespace piccolo::detail {

// `Entry` is what a world keeps of a job.
template <class Entry>
class JobQueue {
 public:
  // Calls `start_worker` if fewer than `workers` are busy, and otherwise queues the job.
  template <class Start>
  void add(Job& job, std::shared_ptr<Entry> entry, std::size_t workers, Start start_worker) {
    job.ticket = ++tickets_;
    if (busy_ >= workers) {
      waiting_.emplace(job.ticket, std::move(entry));
      return;
    }
    start_worker(std::move(entry));
    ++busy_;
  }

  // For a worker that has finished a job. If it gets null, it counts as free.
  std::shared_ptr<Entry> next() noexcept {
    const bool is_newest = order_.is_newest_next();
    order_.took_one();
    if (waiting_.empty()) {
      --busy_;
      return nullptr;
    }
    return std::move(
        waiting_.extract(is_newest ? std::prev(waiting_.end()) : waiting_.begin()).mapped());
  }

  void abandon(const Job& job) noexcept {
    waiting_.erase(job.ticket);
    if (!waiting_.empty()) order_.caller_gave_up();
  }

 private:
  std::map<std::uint64_t, std::shared_ptr<Entry>> waiting_;  // a task waits for each
  OverloadOrder order_;
  std::uint64_t tickets_ = 0;
  std::size_t busy_ = 0;
};

}  // namespace piccolo::detail
