// poll(2) and select(2). After a wait they look their descriptors up again, as on Linux.

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <chrono>
#include <vector>

#include "calls/io/io.hpp"
#include "calls/io/waiting.hpp"
#include "files/epoll.hpp"
#include "files/times.hpp"

namespace piccolo::posix {
namespace {

int poll_descriptor(const Call& call, int descriptor) {
  File* const file = call.process.files.find(descriptor);
  return file == nullptr || (file->flags & O_PATH) != 0 ? POLLNVAL : with_both_names(file->ready());
}

// Whether a call that has found nothing must wait. A signal interrupts it even at a timeout of 0.
bool keeps_polling(const Call& call, Timeout timeout) {
  call.thread.held_files.clear();
  return call.thread.wait_at_most(timeout) || has_signal(call);
}

// The wait keeps the file open, so another thread cannot end it with close(2).
void watch_descriptor(const Call& call, int descriptor) {
  File* const file = call.process.files.find(descriptor);
  if (file == nullptr) return;
  call.thread.held_files.emplace_back(descriptor, call.process.files.share(descriptor));
  call.thread.wait_for(file->watchers);
}

// Empty if the program's timeout needs no update: it has not waited, or will go on waiting.
Timeout remaining_time(const Call& call, Timeout timeout, SysResult result) {
  if (!timeout || !call.thread.is_repeated || (result == call_waits && !has_signal(call)))
    return std::nullopt;
  const Duration rest = call.thread.deadline_after(*timeout) - call.process.env.clock.now();
  return std::clamp(rest, Duration(0), *timeout);
}

SysResult poll_files(const Call& call, GuestPtr<pollfd> array, unsigned count, Timeout timeout) {
  if (count > static_cast<unsigned>(call.process.files.most)) return -EINVAL;
  std::vector<pollfd> files(count);
  const auto bytes = std::as_writable_bytes(std::span(files));
  if (!call.process.read(bytes, array.address)) return -EFAULT;
  SysResult found = 0;
  for (pollfd& each : files) {
    const int wanted = each.events | POLLERR | POLLHUP | POLLNVAL;
    each.revents = static_cast<short>(each.fd < 0 ? 0 : poll_descriptor(call, each.fd) & wanted);
    if (each.revents != 0) ++found;
  }
  if (found == 0 && keeps_polling(call, timeout)) {
    for (const pollfd& each : files) watch_descriptor(call, each.fd);
    if (!has_signal(call)) return call_waits;
    found = call_waits;
  }
  return call.process.write(array.address, bytes) ? found : -EFAULT;
}

// The three sets of select(2), with as many words as the descriptors need.
class DescriptorSets {
 public:
  DescriptorSets(const std::array<DescriptorSetPtr, 3>& addresses, std::size_t end)
      : addresses_(addresses), end_(end), words_((end + 63) / 64), bits_(3 * words_) {}

  bool read(Process& process) {
    for (std::size_t i = 0; i < 3; ++i) {
      if (!addresses_[i] || words_ == 0) continue;
      if (!process.read(std::as_writable_bytes(set(i)), addresses_[i].address)) return false;
      if (end_ % 64 != 0) set(i).back() &= (std::uint64_t{1} << end_ % 64) - 1;
    }
    return true;
  }
  bool write(Process& process) {
    for (std::size_t i = 0; i < 3; ++i) {
      if (addresses_[i] && !process.write(addresses_[i].address, std::as_bytes(set(i))))
        return false;
    }
    return true;
  }
  // Those in any set, ascending.
  std::vector<int> descriptors() {
    std::vector<int> found;
    for (std::size_t word = 0; word < words_; ++word) {
      for (std::uint64_t rest = set(0)[word] | set(1)[word] | set(2)[word]; rest != 0;
           rest &= rest - 1) {
        found.push_back(static_cast<int>(word * 64) + std::countr_zero(rest));
      }
    }
    return found;
  }
  // Leaves the descriptor in the sets that these events count for, and returns their number.
  int keep(int descriptor, int events) {
    constexpr std::array counted{POLLIN | POLLRDBAND | POLLHUP | POLLERR | POLLNVAL,
                                 POLLOUT | POLLWRBAND | POLLERR | POLLNVAL, POLLPRI | POLLNVAL};
    const auto index = static_cast<std::size_t>(descriptor);
    const std::uint64_t bit = std::uint64_t{1} << index % 64;
    int kept = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      std::uint64_t& word = set(i)[index / 64];
      if ((events & counted[i]) == 0) word &= ~bit;
      if ((word & bit) != 0) ++kept;
    }
    return kept;
  }

 private:
  std::span<std::uint64_t> set(std::size_t which) {
    return std::span(bits_).subspan(which * words_, words_);
  }

  std::array<DescriptorSetPtr, 3> addresses_;
  std::size_t end_;
  std::size_t words_;
  std::vector<std::uint64_t> bits_;
};

SysResult select_files(const Call& call, int end, const std::array<DescriptorSetPtr, 3>& addresses,
                       Timeout timeout) {
  if (end < 0) return -EINVAL;
  // Linux ignores descriptors beyond its table, which grows in powers of two.
  const auto table =
      std::bit_ceil(static_cast<std::size_t>(std::max(call.process.files.end(), 64)));
  DescriptorSets sets(addresses, std::min(static_cast<std::size_t>(end), table));
  if (!sets.read(call.process)) return -EFAULT;
  const std::vector<int> descriptors = sets.descriptors();
  SysResult found = 0;
  for (const int each : descriptors) {
    if (!call.thread.is_repeated && call.process.files.find(each) == nullptr) return -EBADF;
    found += sets.keep(each, poll_descriptor(call, each));
  }
  if (found == 0 && keeps_polling(call, timeout)) {
    for (const int each : descriptors) watch_descriptor(call, each);
    return call_waits;
  }
  return sets.write(call.process) ? found : -EFAULT;
}

}  // namespace

SysResult sys_poll(const Call& call, GuestPtr<pollfd> files, unsigned count, int timeout) {
  return poll_files(call, files, count, timeout_of_milliseconds(timeout));
}

SysResult sys_ppoll(const Call& call, GuestPtr<pollfd> files, unsigned count,
                    GuestPtr<timespec> timeout, SignalMaskPtr mask, std::size_t mask_size) {
  const OrErrno<Timeout> time = read_timeout(call, timeout.as_const());
  if (!time) return time.error();
  if (const SysResult masked = use_signal_mask(call, mask, mask_size); masked < 0) return masked;
  const SysResult result = poll_files(call, files, count, *time);
  // The timeout may be read-only.
  if (const Timeout rest = remaining_time(call, *time, result))
    call.write(timeout, to_timespec(*rest));
  return result;
}

SysResult sys_select(const Call& call, int end, DescriptorSetPtr readable,
                     DescriptorSetPtr writable, DescriptorSetPtr exceptional,
                     GuestPtr<timeval> timeout) {
  constexpr long million = 1'000'000;
  Timeout time;
  if (timeout) {
    const std::optional<timeval> given = call.read(timeout);
    if (!given) return -EFAULT;
    const time_t seconds = std::clamp<time_t>(given->tv_sec, INT64_MIN / 2, INT64_MAX / 2);
    time = to_duration({seconds + given->tv_usec / million, given->tv_usec % million * 1000});
    if (!time) return -EINVAL;
  }
  const SysResult result = select_files(call, end, {readable, writable, exceptional}, time);
  if (const Timeout rest = remaining_time(call, time, result)) {
    const timespec exact = to_timespec(*rest);
    call.write(timeout, {exact.tv_sec, exact.tv_nsec / 1000});
  }
  return result;
}

SysResult sys_pselect6(const Call& call, int end, DescriptorSetPtr readable,
                       DescriptorSetPtr writable, DescriptorSetPtr exceptional,
                       GuestPtr<timespec> timeout, GuestPtr<const SignalMaskArgument> mask) {
  const OrErrno<Timeout> time = read_timeout(call, timeout.as_const());
  if (!time) return time.error();
  if (const SysResult masked = use_signal_mask(call, mask); masked < 0) return masked;
  const SysResult result = select_files(call, end, {readable, writable, exceptional}, *time);
  if (const Timeout rest = remaining_time(call, *time, result))
    call.write(timeout, to_timespec(*rest));
  return result;
}

}  // namespace piccolo::posix
