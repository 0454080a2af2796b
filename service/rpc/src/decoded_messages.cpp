#include "decoded_messages.hpp"

#include <new>
#include <utility>

namespace piccolo::rpc::detail {

bool DecodedMessages::Claim::has_room() const noexcept {
  return bytes_ == 0 || all_.used_ < (account_.decoded == 0 ? all_.limit_ : all_.limit_ / 2);
}

void DecodedMessages::Claim::grant() noexcept {
  state_ = State::granted;
  account_.decoded += bytes_;
  all_.used_ += bytes_;
}

bool DecodedMessages::Claim::try_deliver(std::size_t bytes) {
  PICCOLO_ASSERT(state_ == State::none || state_ == State::granted, "a claim is for one message");
  if (state_ == State::none) {
    // A small message never waits, because the window of its stream holds as much anyway.
    bytes_ = bytes > small_message_bytes ? bytes : 0;
    if (!has_room()) {
      place_ = all_.queue_.insert(all_.queue_.end(), this);
      state_ = State::waiting;
      if (all_.queue_.size() == 1) all_.restart_timer();
      return false;
    }
    grant();
  }
  state_ = State::delivered;
  return true;
}

void DecodedMessages::Claim::release() noexcept {
  const State before = std::exchange(state_, State::none);
  if (before == State::none) return;
  if (before == State::waiting) return all_.leave_queue(*this);
  if (bytes_ == 0) return;
  account_.decoded -= bytes_;
  all_.used_ -= bytes_;
  for (auto each = all_.queue_.begin(); each != all_.queue_.end() && all_.used_ < all_.limit_;) {
    Claim& claim = **each++;
    if (claim.has_room()) all_.wake(claim);
  }
}

void DecodedMessages::leave_queue(Claim& claim) noexcept {
  const bool was_oldest = claim.place_ == queue_.begin();
  queue_.erase(claim.place_);
  if (was_oldest) restart_timer();
}

void DecodedMessages::wake(Claim& claim) noexcept {
  leave_queue(claim);
  claim.grant();
  claim.readable_.notify();
}

void DecodedMessages::restart_timer() noexcept {
  if (queued()) clock_.disarm(*this);
  try {
    if (!queue_.empty()) clock_.arm(*this, clock_.now() + long_stream_wait);
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the message waits for room
  }
}

void DecodedMessages::fire() noexcept {
  wake(*queue_.front());
  try {
    stalled_();
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): only a warning is lost
  }
}

}  // namespace piccolo::rpc::detail
