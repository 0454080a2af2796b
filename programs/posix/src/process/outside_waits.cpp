#include "process/outside_waits.hpp"

#include <sys/syscall.h>

#include "process/process_tree.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {
namespace {

bool is_sleep(const Thread& thread) noexcept {
  return thread.cpu.rax == SYS_nanosleep || thread.cpu.rax == SYS_clock_nanosleep;
}

bool is_outside_wait(Process& process, const Thread& thread) {
  switch (thread.cpu.rax) {
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_accept:
    case SYS_accept4:
    case SYS_recvfrom:
    case SYS_recvmsg:
      return true;
    case SYS_read:
    case SYS_readv:
      return dynamic_cast<const Socket*>(process.files.find(static_cast<int>(thread.cpu.rdi))) !=
             nullptr;
    default:
      // The other threads of some runtimes sleep all the time.
      return is_sleep(thread) && (thread.id == process.id || thread.id == process.last_writer);
  }
}

}  // namespace

void note_wait(Process& process, const Thread& thread) {
  const auto& goes_on = process.tree.settings.goes_on;
  const bool is_news =
      process.last_writer == 0 ? !process.has_gone_on : process.last_writer == thread.id;
  if (!is_news || !goes_on || !is_outside_wait(process, thread)) return;
  process.last_writer = 0;
  process.has_gone_on = true;
  goes_on(process.id);
}

void note_end_of_wait(Process& process, const Thread& thread) {
  const auto& waited_in_vain = process.tree.settings.waited_in_vain;
  if (!process.has_sent_request || !waited_in_vain) return;
  if ((is_sleep(thread) || thread.deadline_passed() || process.is_interrupted(thread)) &&
      is_outside_wait(process, thread))
    waited_in_vain();
}

}  // namespace piccolo::posix
