#include "piccolo/core/detail/job_queue.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace piccolo::detail {
namespace {

constexpr std::size_t backlog_max = 2000;
constexpr std::size_t growing_backlog_max = 100;
// Shedding goes on for this time after the last drop, so that a load just above the capacity does
// not build up the whole backlog again and again.
constexpr Duration shedding_time = std::chrono::seconds(10);

}  // namespace

// A burst or a stalled disk leaves a backlog that the workers then work off. Lasting overload
// differs in that the backlog keeps growing although they do, so it is recognised sooner.
bool JobQueue::Backlog::is_large() const noexcept {
  return size > backlog_max ||
         (size >= growing_backlog_max && started >= growing_backlog_max && size == peak);
}

void JobQueue::add(std::shared_ptr<Entry> entry, std::size_t workers, const Taker& start_worker) {
  Job& job = *entry->job;
  job.ticket = ++tickets_;
  if (busy_ < workers) {
    start_worker(std::move(entry));
    ++busy_;
    return;
  }
  const bool is_droppable =
      job.if_canceled == Job::IfCanceled::drop ||
      (job.if_canceled == Job::IfCanceled::run_unless_overloaded && job.queued_at < sheds_until_);
  (is_droppable ? droppable_ : in_order_).emplace(job.ticket, Waiting{std::move(entry)});
}

std::shared_ptr<JobQueue::Entry> JobQueue::take(Jobs& jobs, Jobs::iterator which) noexcept {
  Waiting taken = std::move(jobs.extract(which).mapped());
  if (taken.is_in_backlog) {
    ++backlog_.started;
    if (--backlog_.size == 0) backlog_ = {};
  }
  return std::move(taken.entry);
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
    return take(in_order_, in_order_.begin());
  return take(droppable_, is_newest ? std::prev(droppable_.end()) : droppable_.begin());
}

// Also makes the jobs droppable whose callers still wait. Returns the number of dropped jobs.
std::size_t JobQueue::drop_backlog() noexcept {
  for (auto each = in_order_.begin(); each != in_order_.end();) {
    const auto current = each++;
    if (current->second.entry->job->if_canceled == Job::IfCanceled::run) continue;
    auto node = in_order_.extract(current);
    if (!node.mapped().is_in_backlog) {
      droppable_.insert(std::move(node));
    } else if (discard_) {
      discard_(std::move(node.mapped().entry));
    }
  }
  return std::exchange(backlog_, {}).size;
}

std::uint64_t JobQueue::abandon(const Job& job, TimePoint now) noexcept {
  if (job.if_canceled == Job::IfCanceled::run) return 0;
  std::size_t dropped = droppable_.erase(job.ticket);
  if (const auto kept = in_order_.find(job.ticket); kept != in_order_.end()) {
    kept->second.is_in_backlog = true;
    backlog_.peak = std::max(backlog_.peak, ++backlog_.size);
    if (backlog_.is_large()) dropped = drop_backlog();
  }
  if (!droppable_.empty()) order_.caller_gave_up();
  if (dropped == 0 || job.if_canceled == Job::IfCanceled::drop) return 0;
  dropped_ += dropped;
  sheds_until_ = saturating_add(now, shedding_time);
  return warning_.count(now) == LogLevel::warn ? dropped_ : 0;
}

void JobQueue::clear() noexcept {
  in_order_.clear();
  droppable_.clear();
  backlog_ = {};
}

TimePoint JobQueue::oldest_arrival() const noexcept {
  TimePoint oldest = TimePoint::max();
  for (const Jobs* const jobs : {&in_order_, &droppable_}) {
    if (!jobs->empty()) oldest = std::min(oldest, jobs->begin()->second.entry->job->queued_at);
  }
  return oldest;
}

}  // namespace piccolo::detail
