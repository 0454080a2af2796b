#include "process/waiter.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo::posix {

void Waiter::wait_for(WatchList& list) {
  list.add(*this);
  lists_.push_back(&list);
}

void Waiter::wait_until(TimePoint at) { wake_at_ = std::min(at, wake_at_.value_or(at)); }

void Waiter::end_wait() noexcept {
  for (WatchList* const each : lists_) each->remove(*this);
  lists_.clear();
  wake_at_.reset();
  woken_ = false;
}

void Waiter::changed() noexcept {
  woken_ = true;
  if (parked_ != nullptr) parked_->wake();
}

// Another thread has closed the file.
void Waiter::ended(WatchList& list) noexcept {
  std::erase(lists_, &list);
  changed();
}

void ParkOperation::start() {
  PICCOLO_ASSERT(!waiter_.is_parked(), "a thread is parked twice");
  if (waiter_.woken_) return finish({});
  if (waiter_.wake_at_) {
    waiter_.clock_.arm(*this, *waiter_.wake_at_);
    armed_ = true;
  }
  waiter_.parked_ = this;
}

void ParkOperation::forget() noexcept {
  if (std::exchange(armed_, false)) waiter_.clock_.disarm(*this);
  waiter_.parked_ = nullptr;
}

void ParkOperation::fire() noexcept {
  armed_ = false;
  wake();
}

void ParkOperation::wake() noexcept {
  forget();
  finish({});
}

}  // namespace piccolo::posix
