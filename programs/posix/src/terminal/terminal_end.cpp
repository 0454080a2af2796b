#include "terminal/terminal_end.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>

namespace piccolo::posix {

// ---- the master ----

TerminalMaster::TerminalMaster(std::shared_ptr<Terminal> of, int status_flags) noexcept
    : TerminalEnd(std::move(of), status_flags) {
  terminal->master = this;
}

std::int64_t TerminalMaster::read(std::span<std::byte> into) {
  LineDiscipline& line = terminal->line;
  if (line.packet_status == 0 && line.unread_output() == 0)
    return has_lost_slaves() ? -EIO : -EAGAIN;
  std::size_t count = 0;
  const int status = std::exchange(line.packet_status, 0);
  if (terminal->sends_packets) into[count++] = static_cast<std::byte>(status);
  if (status == TIOCPKT_DATA) count += line.read_output(into.subspan(count));
  terminal->publish();
  return static_cast<std::int64_t>(count);
}

std::int64_t TerminalMaster::write(std::span<const std::byte> data) {
  const std::size_t taken = terminal->line.type(data);
  terminal->publish();
  return taken == 0 && !data.empty() ? -EAGAIN : static_cast<std::int64_t>(taken);
}

std::int64_t TerminalMaster::unread_bytes() {
  return static_cast<std::int64_t>(terminal->line.unread_output());
}

int TerminalMaster::ready() {
  const LineDiscipline& line = terminal->line;
  return (line.unread_output() > 0 ? POLLIN : 0) |
         (line.packet_status != 0 ? POLLIN | POLLPRI : 0) | (line.can_type() ? POLLOUT : 0) |
         (has_lost_slaves() ? POLLHUP : 0);
}

// ---- a slave ----

TerminalSlave::TerminalSlave(std::shared_ptr<Terminal> of, int status_flags)
    : TerminalEnd(std::move(of), status_flags) {
  terminal->slaves.push_back(this);
  terminal->has_had_slave = true;
}

TerminalSlave::~TerminalSlave() {
  std::erase(terminal->slaves, this);
  if (terminal->slaves.empty() && terminal->master != nullptr) terminal->master->watchers.notify();
}

std::int64_t TerminalSlave::read(std::span<std::byte> into) {
  if (terminal->master == nullptr) return 0;
  LineDiscipline& line = terminal->line;
  const std::size_t least = line.is_canonical() ? 1 : line.settings().characters[VMIN];
  const int tenths = line.is_canonical() ? 0 : line.settings().characters[VTIME];
  const bool takes_any = least == 0 || (flags & O_NONBLOCK) != 0;
  const std::size_t needed = takes_any ? 1 : std::min(least, into.size());
  const bool never_waits = std::exchange(has_timed_out_, false) || (least == 0 && tenths == 0);
  if (line.available() < needed && !never_waits) {
    read_patience.reset();
    if (tenths > 0 && (least == 0 || line.available() > 0))
      read_patience = std::chrono::milliseconds(100) * tenths;
    return -EAGAIN;
  }
  const std::size_t count = line.read(into);
  terminal->publish();
  return static_cast<std::int64_t>(count);
}

std::int64_t TerminalSlave::write(std::span<const std::byte> data) {
  if (terminal->master == nullptr) return -EIO;
  const std::size_t taken = terminal->line.write(data);
  terminal->publish();
  return taken == 0 && !data.empty() ? -EAGAIN : static_cast<std::int64_t>(taken);
}

std::int64_t TerminalSlave::unread_bytes() {
  return static_cast<std::int64_t>(terminal->line.unread_input());
}

int TerminalSlave::ready() {
  if (terminal->master == nullptr) return POLLIN | POLLOUT | POLLERR | POLLHUP;
  const LineDiscipline& line = terminal->line;
  const auto& characters = line.settings().characters;
  const bool counts = !line.is_canonical() && characters[VTIME] == 0 && characters[VMIN] > 0;
  const std::size_t needed = counts ? characters[VMIN] : 1;
  return (line.available() >= needed ? POLLIN : 0) | (line.can_write() ? POLLOUT : 0);
}

}  // namespace piccolo::posix
