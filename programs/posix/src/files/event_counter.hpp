#pragma once

#include <cstdint>

#include "files/anonymous_file.hpp"

namespace piccolo::posix {

// eventfd(2).
class EventCounter final : public AnonymousFile {
 public:
  EventCounter(std::uint64_t value, bool is_semaphore, int status_flags) noexcept
      : AnonymousFile(status_flags), value_(value), is_semaphore_(is_semaphore) {}

  // Adds 1 for the kernel, which never waits: it can make the counter overflow.
  void signal() noexcept;

  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t write(std::span<const std::byte> data) override;
  int ready() override;
  const char* anonymous_name() const noexcept override { return "[eventfd]"; }
  bool can_change_owner() const noexcept override { return true; }

 private:
  std::uint64_t value_;
  bool is_semaphore_;
};

}  // namespace piccolo::posix
