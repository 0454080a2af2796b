#pragma once

// The open files of a pseudo-terminal.

#include <memory>
#include <utility>

#include "files/file.hpp"
#include "terminal/terminal.hpp"

namespace piccolo::posix {

class TerminalEnd : public File {
 public:
  std::int64_t ioctl(const Ioctl& request) override { return terminal->ioctl(request, *this); }
  std::int64_t status(struct stat& into) const override {
    into = terminal->status();
    return 0;
  }
  bool can_change_owner() const noexcept override { return true; }

  const std::shared_ptr<Terminal> terminal;

 protected:
  TerminalEnd(std::shared_ptr<Terminal> of, int status_flags) noexcept
      : File(status_flags), terminal(std::move(of)) {}
};

class TerminalMaster final : public TerminalEnd {
 public:
  TerminalMaster(std::shared_ptr<Terminal> of, int status_flags) noexcept;
  ~TerminalMaster() override { terminal->hang_up(); }

  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t write(std::span<const std::byte> data) override;
  std::int64_t unread_bytes() override;
  int ready() override;

 private:
  bool has_lost_slaves() const noexcept {
    return terminal->has_had_slave && terminal->slaves.empty();
  }
};

class TerminalSlave final : public TerminalEnd {
 public:
  TerminalSlave(std::shared_ptr<Terminal> of, int status_flags);
  ~TerminalSlave() override;

  // If it returns -EAGAIN, it has set the timeout that VTIME asks for.
  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t write(std::span<const std::byte> data) override;
  std::int64_t unread_bytes() override;
  int ready() override;
  // For the next `read`, which then takes what is there.
  void time_out() noexcept { has_timed_out_ = true; }

 private:
  bool has_timed_out_ = false;
};

}  // namespace piccolo::posix
