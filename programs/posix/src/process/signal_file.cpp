#include "process/signal_file.hpp"

#include <sys/signalfd.h>

#include <bit>
#include <cstring>
#include <optional>
#include <utility>

#include "process/process.hpp"

namespace piccolo::posix {
namespace {

// Which fields a signal has depends on its code, and for some codes on its number.
signalfd_siginfo to_record(const siginfo_t& info) noexcept {
  signalfd_siginfo record{};
  record.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
  record.ssi_errno = info.si_errno;
  record.ssi_code = info.si_code;
  const bool is_specific = info.si_code > 0 && info.si_code < SI_KERNEL;
  if (is_specific && (signal_set(info.si_signo) & fault_signal_set) != 0) {
    record.ssi_addr = std::bit_cast<std::uint64_t>(info.si_addr);
    return record;
  }
  if (info.si_code == SI_SIGIO || (is_specific && info.si_signo != SIGCHLD)) {
    record.ssi_band = static_cast<std::uint32_t>(info.si_band);
    record.ssi_fd = info.si_fd;
    return record;
  }
  if (info.si_code == SI_TIMER) {
    record.ssi_tid = static_cast<std::uint32_t>(info.si_timerid);
    record.ssi_overrun = static_cast<std::uint32_t>(info.si_overrun);
  } else {
    record.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
    record.ssi_uid = info.si_uid;
  }
  if (is_specific) {
    record.ssi_status = info.si_status;
    record.ssi_utime = static_cast<std::uint64_t>(info.si_utime);
    record.ssi_stime = static_cast<std::uint64_t>(info.si_stime);
  } else if (info.si_code < 0) {
    record.ssi_int = info.si_int;
    record.ssi_ptr = std::bit_cast<std::uint64_t>(info.si_ptr);
  }
  return record;
}

}  // namespace

SignalFile::SignalFile(std::shared_ptr<ProcessTable> table, SignalSet signals, int status_flags)
    : AnonymousFile(status_flags), table_(std::move(table)), signals_(signals) {
  table_->signal_sent.add(*this);
}

SignalFile::~SignalFile() { table_->signal_sent.remove(*this); }

void SignalFile::set_signals(SignalSet signals) noexcept {
  signals_ = signals;
  changed();
}

void SignalFile::changed() noexcept {
  if (ready() != 0) watchers.notify(POLLIN);
}

std::int64_t SignalFile::read(std::span<std::byte> into) {
  if (into.size() < sizeof(signalfd_siginfo)) return -EINVAL;
  const auto [process, thread] = table_->caller;
  std::size_t done = 0;
  while (thread != nullptr && into.size() - done >= sizeof(signalfd_siginfo)) {
    const std::optional<siginfo_t> info = process->take_signal(*thread, signals_);
    if (!info) break;
    const signalfd_siginfo record = to_record(*info);
    std::memcpy(&into[done], &record, sizeof record);
    done += sizeof record;
  }
  return done > 0 ? static_cast<std::int64_t>(done) : -EAGAIN;
}

int SignalFile::ready() {
  const auto [process, thread] = table_->caller;
  SignalSet pending = process != nullptr ? process->signals.pending.set() : 0;
  if (thread != nullptr) pending |= thread->pending.set();
  return (pending & signals_) != 0 ? POLLIN : 0;
}

}  // namespace piccolo::posix
