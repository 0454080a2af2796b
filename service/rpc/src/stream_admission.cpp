#include "stream_admission.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

namespace piccolo::rpc::detail {
namespace {

// A connection whose streams hold less than this part of the limit may use its last quarter.
constexpr std::size_t modest_stream_share = 32;
// Requests up to this size can always wait, because the number of streams is limited.
constexpr std::size_t small_request_bytes = 4096;
// The pause before a search of the queue, for each stream in it, so that searching stays cheap.
constexpr Duration review_pause = std::chrono::nanoseconds(50);

}  // namespace

bool StreamAdmission::Applicant::try_start() {
  StreamAdmission& all = admission_;
  if (all.may_start(*this)) {
    leave_queue();
    return true;
  }
  if (is_queued_) {
    all.review();  // another one may fit
    return false;
  }
  all.memory_.freed = [&all] { all.review(); };
  place_ = all.queue_.insert(all.queue_.end(), this);
  is_queued_ = true;
  return false;
}

void StreamAdmission::Applicant::leave_queue() noexcept {
  if (!std::exchange(is_queued_, false)) return;
  StreamAdmission& all = admission_;
  all.queue_.erase(place_);
  if (!all.queue_.empty()) return all.review();
  all.memory_.freed = nullptr;
  if (all.queued()) all.clock_.disarm(all);
}

bool StreamAdmission::has_room_to_wait(const StreamAccount& account,
                                       std::size_t request_bytes) const noexcept {
  return request_bytes <= small_request_bytes || account.bytes.held_back == 0 ||
         memory_.bytes.held_back + request_bytes <= limit_ / 4;
}

std::size_t StreamAdmission::room_beside(std::size_t held) const noexcept {
  if (held < limit_ / modest_stream_share) return SIZE_MAX;
  return std::max(small_message_bytes, left_of(limit_, held));
}

bool StreamAdmission::may_start(const Applicant& applicant) const noexcept {
  const std::size_t total = memory_.bytes.running;
  const std::size_t own = applicant.account_.bytes.running;
  if (applicant.needed_room_ > room_beside(total)) return false;
  if (own < limit_ / modest_stream_share && total < limit_) return true;
  const std::size_t left_for_others = applicant.is_awaited() ? 0 : own;
  return total + applicant.expected_bytes() + left_for_others <= limit_ - limit_ / 4;
}

void StreamAdmission::review() noexcept {
  if (queue_.empty() || queued()) return;
  try {
    clock_.arm(*this, clock_.now() + review_pause * static_cast<std::int64_t>(queue_.size()));
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the next change tries again
  }
}

// One at a time, because each takes memory when it starts.
void StreamAdmission::fire() noexcept {
  const auto next =
      std::ranges::find_if(queue_, [this](const Applicant* each) { return may_start(*each); });
  if (next != queue_.end()) (*next)->turn.notify();
}

}  // namespace piccolo::rpc::detail
