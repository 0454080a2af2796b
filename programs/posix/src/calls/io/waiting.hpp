#pragma once

// Timeouts, signal masks and waits for files.

#include <chrono>
#include <ctime>
#include <optional>

#include "calls/call.hpp"
#include "calls/io/io.hpp"

namespace piccolo::posix {

using Timeout = std::optional<Duration>;  // empty: forever

inline Timeout timeout_of_milliseconds(int count) noexcept {
  return count < 0 ? Timeout() : std::chrono::milliseconds(count);
}
// Fails with -EFAULT or -EINVAL.
OrErrno<Timeout> read_timeout(const Call& call, GuestPtr<const timespec> from);

// Replaces the signal mask until the call ends, unless the pointer is null. 0, -EINVAL or -EFAULT.
SysResult use_signal_mask(const Call& call, SignalMaskPtr mask, std::size_t size);
SysResult use_signal_mask(const Call& call, GuestPtr<const SignalMaskArgument> argument);

// Whether a signal is going to end the call if it waits.
bool has_signal(const Call& call);

// `call_waits`, or -EAGAIN once the timeout has passed.
SysResult wait_for_file(const Call& call, File& file, Timeout timeout);
// The same within a task. 0 if the file may have changed, and `call_waits` only for a signal.
Task<SysResult> await_file(Call call, File* file, Timeout timeout);

}  // namespace piccolo::posix
