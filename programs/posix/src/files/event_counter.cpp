#include "files/event_counter.hpp"

#include <cstring>

namespace piccolo::posix {

void EventCounter::signal() noexcept {
  if (value_ < UINT64_MAX) ++value_;
  watchers.notify(POLLIN);
}

std::int64_t EventCounter::read(std::span<std::byte> into) {
  if (into.size() < sizeof value_) return -EINVAL;
  if (value_ == 0) return -EAGAIN;
  const std::uint64_t given = is_semaphore_ ? 1 : value_;
  value_ -= given;
  std::memcpy(into.data(), &given, sizeof given);
  watchers.notify(POLLOUT);
  return sizeof given;
}

std::int64_t EventCounter::write(std::span<const std::byte> data) {
  std::uint64_t added = 0;
  if (data.size() < sizeof added) return -EINVAL;
  std::memcpy(&added, data.data(), sizeof added);
  if (added == UINT64_MAX) return -EINVAL;
  if (added >= UINT64_MAX - value_) return -EAGAIN;
  value_ += added;
  watchers.notify(POLLIN);
  return sizeof added;
}

int EventCounter::ready() {
  return (value_ > 0 ? POLLIN : 0) | (value_ < UINT64_MAX - 1 ? POLLOUT : 0) |
         (value_ == UINT64_MAX ? POLLERR : 0);
}

}  // namespace piccolo::posix
