// The system calls of epoll(7).

#include "files/epoll.hpp"

#include <cerrno>
#include <climits>
#include <memory>

#include "calls/io/buffers.hpp"
#include "calls/io/io.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/waiting.hpp"

namespace piccolo::posix {
namespace {

// How many events the program has taken.
std::size_t deliver_events(const Call& call, GuestPtr<epoll_event> to,
                           std::span<const epoll_event> events) {
  if (call.process.write(to.address, std::as_bytes(events))) return events.size();
  std::size_t count = 0;
  while (count < events.size() && call.write(to + count, events[count]) == 0) ++count;
  return count;
}

SysResult wait_for_events(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                          Timeout timeout) {
  const auto count = static_cast<std::size_t>(most);
  if (most <= 0 || count > INT_MAX / sizeof(epoll_event)) return -EINVAL;
  if (!is_user_range(events.address, count * sizeof(epoll_event))) return -EFAULT;
  File* const file = usable_file(call, fd);
  if (file == nullptr) return -EBADF;
  auto* const epoll = dynamic_cast<Epoll*>(file);
  if (epoll == nullptr) return -EINVAL;
  const std::span<const epoll_event> found = epoll->collect(count);
  if (found.empty()) {
    if (!call.thread.wait_at_most(timeout)) return 0;
    call.thread.wait_for(epoll->waiters);
    return call_waits;
  }
  const std::size_t delivered = deliver_events(call, events, found);
  epoll->consume(delivered);
  return delivered == 0 ? -EFAULT : static_cast<SysResult>(delivered);
}

}  // namespace

SysResult sys_epoll_create(const Call& call, int size) {
  return size <= 0 ? -EINVAL : sys_epoll_create1(call, {});
}

SysResult sys_epoll_create1(const Call& call, Flags<epoll_flags> flags) {
  if (flags.unknown() != 0) return -EINVAL;
  return call.process.files.add(std::make_shared<Epoll>(), flags.has(EPOLL_CLOEXEC));
}

SysResult sys_epoll_ctl(const Call& call, Fd fd, Symbol<epoll_operations> operation, Fd target,
                        GuestPtr<const epoll_event> event) {
  const std::optional<epoll_event> wanted =
      operation.value == EPOLL_CTL_DEL ? epoll_event{} : call.read(event);
  if (!wanted) return -EFAULT;
  File* const file = usable_file(call, fd);
  File* const watched = usable_file(call, target);
  if (file == nullptr || watched == nullptr) return -EBADF;
  if (!watched->can_poll()) return -EPERM;
  auto* const epoll = dynamic_cast<Epoll*>(file);
  if (epoll == nullptr || file == watched) return -EINVAL;
  switch (operation.value) {
    case EPOLL_CTL_ADD:
      return epoll->add(target.number, *watched, *wanted);
    case EPOLL_CTL_MOD:
      return epoll->modify(target.number, *watched, *wanted);
    case EPOLL_CTL_DEL:
      return epoll->remove(target.number, *watched);
    default:
      return -EINVAL;
  }
}

SysResult sys_epoll_wait(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                         int timeout) {
  return wait_for_events(call, fd, events, most, timeout_of_milliseconds(timeout));
}

SysResult sys_epoll_pwait(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                          int timeout, SignalMaskPtr mask, std::size_t mask_size) {
  const SysResult masked = use_signal_mask(call, mask, mask_size);
  return masked < 0 ? masked : sys_epoll_wait(call, fd, events, most, timeout);
}

SysResult sys_epoll_pwait2(const Call& call, Fd fd, GuestPtr<epoll_event> events, int most,
                           GuestPtr<const timespec> timeout, SignalMaskPtr mask,
                           std::size_t mask_size) {
  const OrErrno<Timeout> time = read_timeout(call, timeout);
  if (!time) return time.error();
  const SysResult masked = use_signal_mask(call, mask, mask_size);
  return masked < 0 ? masked : wait_for_events(call, fd, events, most, *time);
}

}  // namespace piccolo::posix
