#include "terminal/terminal.hpp"

#include <sys/sysmacros.h>

#include <cerrno>
#include <csignal>

#include "fs/inode.hpp"
#include "process/process.hpp"
#include "process/signal_info.hpp"

namespace piccolo::posix {

std::shared_ptr<Terminal> Terminal::of(const Process& process) noexcept {
  if (process.terminal == nullptr || process.terminal->session() != process.session) return nullptr;
  return std::static_pointer_cast<Terminal>(process.terminal);
}

dev_t Terminal::device() const noexcept { return makedev(136, static_cast<unsigned>(number)); }

struct stat Terminal::status() const noexcept {
  constexpr gid_t tty_group = 5;
  struct stat status{};
  status.st_dev = pts_device;
  status.st_ino = static_cast<ino_t>(number) + 3;
  status.st_mode = mode;
  status.st_nlink = 1;
  status.st_uid = any_owner;
  status.st_gid = tty_group;
  status.st_rdev = device();
  status.st_blksize = 1024;
  status.st_atim = status.st_mtim = status.st_ctim = created_;
  return status;
}

std::int64_t Terminal::take_control(Process& process, int file_flags) {
  if (process.id != process.session) return -EPERM;
  if (session_ == process.session) return 0;
  // A leader that was killed with its whole program has not freed the terminal.
  const bool is_taken = session_ != 0 && process.table.find(session_) != nullptr;
  if (of(process) != nullptr || is_taken || (file_flags & O_ACCMODE) == O_WRONLY) return -EPERM;
  session_ = process.session;
  foreground_ = process.group;
  process.terminal = shared_from_this();
  return 0;
}

// After a hang-up, the foreground group gets its signals when the leader ends.
void Terminal::process_ends(Process& process) {
  if (process.id != process.session || (master != nullptr && process.id != session_)) return;
  signal_foreground(SIGHUP);
  if (master == nullptr) signal_foreground(SIGCONT);
  end_session();
}

void Terminal::hang_up() {
  master = nullptr;
  for (const File* const each : slaves) each->watchers.notify();
  const std::shared_ptr<ProcessTable> table = table_.lock();
  Process* const leader = table == nullptr ? nullptr : table->find(session_);
  session_ = 0;
  if (leader == nullptr) return;
  leader->send_signal(SIGHUP);
  leader->send_signal(SIGCONT);
}

void Terminal::signal_foreground(int signal) const noexcept {
  const std::shared_ptr<ProcessTable> table = table_.lock();
  if (table != nullptr && foreground_ != 0) table->signal_group(foreground_, kernel_signal(signal));
}

void Terminal::publish() {
  const LineDiscipline::Events events = line.take_events();
  for (const int each : events.signals) signal_foreground(each);
  const bool can_write_again = !std::exchange(could_write_, line.can_write()) && line.can_write();
  const bool can_type_again = !std::exchange(could_type_, line.can_type()) && line.can_type();
  if (!sends_packets) line.packet_status = 0;
  const bool has_new_status = (line.packet_status & ~published_status_) != 0;
  published_status_ = line.packet_status;
  for (const File* const each : slaves) {
    if (events.has_input) each->watchers.notify(POLLIN);
    if (can_write_again) each->watchers.notify(POLLOUT);
  }
  if (master == nullptr) return;
  if (events.has_output) master->watchers.notify(POLLIN);
  if (has_new_status) master->watchers.notify(POLLIN | POLLPRI);
  if (can_type_again) master->watchers.notify(POLLOUT);
}

}  // namespace piccolo::posix
