#include "time/timer_descriptor.hpp"

#include <sys/timerfd.h>

#include <cstring>
#include <utility>

namespace piccolo::posix {

std::int64_t TimerDescriptor::start(const TimerSetting& setting, int set_flags) {
  const bool is_absolute = (set_flags & TFD_TIMER_ABSTIME) != 0;
  cancels_on_step_ =
      is_absolute && clock_ == ClockBase::wall && (set_flags & TFD_TIMER_CANCEL_ON_SET) != 0;
  const bool was_canceled = std::exchange(is_canceled_, false);
  set(setting, clock_, is_absolute);
  return was_canceled && cancels_on_step_ && setting.value.count() != 0 ? -ECANCELED : 0;
}

std::int64_t TimerDescriptor::read(std::span<std::byte> into) {
  if (into.size() < sizeof(std::uint64_t)) return -EINVAL;
  const std::uint64_t count = take_expirations();
  if (std::exchange(is_canceled_, false)) return -ECANCELED;
  if (count == 0) return -EAGAIN;
  std::memcpy(into.data(), &count, sizeof count);
  return sizeof count;
}

void TimerDescriptor::wall_clock_stepped() noexcept {
  if (!cancels_on_step_) return;
  is_canceled_ = true;
  watchers.notify(POLLIN);
}

}  // namespace piccolo::posix
