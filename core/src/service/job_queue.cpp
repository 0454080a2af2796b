#include "piccolo/core/detail/job_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace piccolo::detail {

void JobQueue::add(std::shared_ptr<Entry> entry, std::size_t workers, const Taker& start_worker) {
  Job& job = *entry->job;
  job.ticket = ++tickets_;
  if (busy_ < workers) {
    start_worker(std::move(entry));
    ++busy_;
    return;
  }
  Jobs& jobs = job.if_canceled == Job::IfCanceled::drop ? droppable_ : in_order_;
  jobs.emplace(job.ticket, std::move(entry));
}

std::shared_ptr<JobQueue::Entry> JobQueue::next() noexcept {
  const bool is_newest = order_.is_newest_next();
  order_.took_one();
  if (size() == 0) {
    --busy_;
    return nullptr;
  }
  if (droppable_.empty() ||
      (!in_order_.empty() && in_order_.begin()->first < droppable_.begin()->first))
    return std::move(in_order_.extract(in_order_.begin()).mapped());
  const auto chosen = is_newest ? std::prev(droppable_.end()) : droppable_.begin();
  return std::move(droppable_.extract(chosen).mapped());
}

void JobQueue::abandon(Job& job) noexcept {
  if (job.if_canceled == Job::IfCanceled::run) return;
  job.is_dropped = true;  // it may have a worker that has not woken up yet
  droppable_.erase(job.ticket);
  if (!droppable_.empty()) order_.caller_gave_up();
}

void JobQueue::clear() noexcept {
  in_order_.clear();
  droppable_.clear();
}

TimePoint JobQueue::oldest_arrival() const noexcept {
  TimePoint oldest = TimePoint::max();
  for (const Jobs* const jobs : {&in_order_, &droppable_}) {
    if (!jobs->empty()) oldest = std::min(oldest, jobs->begin()->second->job->queued_at);
  }
  return oldest;
}

}  // namespace piccolo::detail
