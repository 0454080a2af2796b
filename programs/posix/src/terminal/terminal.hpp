#pragma once

// A pseudo-terminal (pty(7)): what its master and its slaves share.

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "files/controlling_terminal.hpp"
#include "files/file.hpp"
#include "process/process_table.hpp"
#include "terminal/line_discipline.hpp"

namespace piccolo::posix {

class Terminal final : public ControllingTerminal, public std::enable_shared_from_this<Terminal> {
 public:
  Terminal(std::weak_ptr<ProcessTable> table, int index, timespec now) noexcept
      : number(index), table_(std::move(table)), created_(now) {}
  ~Terminal() = default;
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;

  // Null if the process has no controlling terminal.
  static std::shared_ptr<Terminal> of(const Process& process) noexcept;

  int session() const noexcept override { return session_; }
  int foreground_group() const noexcept override { return foreground_; }
  dev_t device() const noexcept override;
  void process_ends(Process& process) override;
  struct stat status() const noexcept;  // of /dev/pts/N

  bool controls(const Process& process) const noexcept { return of(process).get() == this; }
  // Makes it the controlling terminal of the caller's session (TIOCSCTTY). 0 or -EPERM.
  std::int64_t take_control(Process& process, int file_flags);
  // When the master is closed.
  void hang_up();
  // After each use of `line`: wakes the ends, and sends signals.
  void publish();
  // terminal_requests.cpp. Those about settings and sessions have the same effect at both ends.
  std::int64_t ioctl(const Ioctl& request, const File& end);

  const int number;
  LineDiscipline line;
  File* master = nullptr;  // null after the hang-up
  std::vector<File*> slaves;
  mode_t mode = S_IFCHR | 0620;
  bool has_had_slave = false;
  bool is_locked = true;      // until unlockpt(3)
  bool is_exclusive = false;  // TIOCEXCL
  bool sends_packets = false;

 private:
  void signal_foreground(int signal) const noexcept;
  void end_session() noexcept { session_ = foreground_ = 0; }

  // ---- terminal_requests.cpp ----
  std::int64_t settings_request(const Ioctl& request);
  std::int64_t session_request(const Ioctl& request, const File& end);
  std::int64_t queue_request(const Ioctl& request, const File& end);
  std::int64_t master_request(const Ioctl& request);
  std::int64_t set_foreground(const Ioctl& request);
  std::int64_t set_size(const Ioctl& request);

  const std::weak_ptr<ProcessTable> table_;
  const timespec created_;
  winsize size_{};
  int session_ = 0;
  int foreground_ = 0;
  // As `publish` saw them last.
  bool could_write_ = true;
  bool could_type_ = true;
  int published_status_ = 0;
};

}  // namespace piccolo::posix
