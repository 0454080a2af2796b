#include "calls/io/waiting.hpp"

#include <cerrno>

#include "files/times.hpp"
#include "process/signal_info.hpp"

namespace piccolo::posix {

OrErrno<Timeout> read_timeout(const Call& call, GuestPtr<const timespec> from) {
  if (!from) return Timeout();
  const std::optional<timespec> time = call.read(from);
  if (!time) return std::unexpected(-EFAULT);
  const Timeout timeout = to_duration(*time);
  if (!timeout) return std::unexpected(-EINVAL);
  return timeout;
}

SysResult use_signal_mask(const Call& call, SignalMaskPtr mask, std::size_t size) {
  if (!mask) return 0;
  if (size != sizeof(std::uint64_t)) return -EINVAL;
  const std::optional<std::uint64_t> blocked = call.read(mask);
  if (!blocked) return -EFAULT;
  call.thread.block_during_call(*blocked & ~unblockable_signals);
  return 0;
}

SysResult use_signal_mask(const Call& call, GuestPtr<const SignalMaskArgument> argument) {
  if (!argument) return 0;
  const std::optional<SignalMaskArgument> found = call.read(argument);
  return found ? use_signal_mask(call, found->mask, found->size) : -EFAULT;
}

bool has_signal(const Call& call) { return call.process.is_interrupted(call.thread); }

SysResult wait_for_file(const Call& call, File& file, Timeout timeout) {
  if (!call.thread.wait_at_most(timeout)) return -EAGAIN;
  call.thread.wait_for(file.watchers);
  return call_waits;
}

Task<SysResult> await_file(Call call, File* file, Timeout timeout) {
  if (call.process.has_ended() || call.thread.ended || has_signal(call)) co_return call_waits;
  if (wait_for_file(call, *file, timeout) != call_waits) co_return -EAGAIN;
  const Result<void> woken = co_await call.thread.park();
  call.thread.end_wait();
  co_return woken ? 0 : -EINTR;
}

}  // namespace piccolo::posix
