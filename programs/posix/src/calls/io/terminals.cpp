#include "calls/io/terminals.hpp"

#include <cerrno>
#include <csignal>
#include <string>
#include <utility>

#include "calls/paths/lookup.hpp"
#include "process/signal_info.hpp"
#include "terminal/pseudo_terminals.hpp"
#include "terminal/terminal_end.hpp"

namespace piccolo::posix {

SysResult check_foreground(const Call& call, File& file, TerminalUse use) {
  Process& process = call.process;
  if (process.terminal == nullptr || process.terminal->foreground_group() == process.group)
    return 0;
  const auto* const slave = dynamic_cast<const TerminalSlave*>(&file);
  if (slave == nullptr || !slave->terminal->controls(process)) return 0;
  if (use == TerminalUse::write && (slave->terminal->line.settings().local & TOSTOP) == 0) return 0;
  const int signal = use == TerminalUse::read ? SIGTTIN : SIGTTOU;
  if (((call.thread.blocked_signals | process.signals.ignored()) & signal_set(signal)) != 0)
    return signal == SIGTTIN ? -EIO : 0;
  if (process.table.is_orphaned(process.group)) return -EIO;
  // The call is made once more just before the signal interrupts it.
  if (!process.is_interrupted(call.thread))
    process.table.signal_group(process.group, kernel_signal(signal));
  call.thread.wait_for(file.watchers);
  return call_waits;
}

bool time_out_terminal(File& file) noexcept {
  auto* const slave = dynamic_cast<TerminalSlave*>(&file);
  if (slave != nullptr) slave->time_out();
  return slave != nullptr;
}

SysResult open_terminal_peer(const Call& call, File& file, int flags) {
  const auto* const end = dynamic_cast<const TerminalEnd*>(&file);
  if (end == nullptr) return -ENOTTY;
  if (end->terminal->master != end) return -EIO;
  const int number = end->terminal->number;
  const OrErrno<DentryPtr> name = find_path(call, AT_FDCWD, "/dev/pts/" + std::to_string(number));
  if (!name) return name.error();
  OrErrno<FilePtr> slave = open_terminal_slave(call.process, number, flags & ~O_CLOEXEC);
  if (!slave) return slave.error();
  (*slave)->dentry = *name;
  return call.process.files.add(std::move(*slave), (flags & O_CLOEXEC) != 0);
}

}  // namespace piccolo::posix
