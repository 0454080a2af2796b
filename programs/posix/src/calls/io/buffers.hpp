#pragma once

// The memory of a program that a call reads into or writes from.

#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "calls/call.hpp"

namespace piccolo::posix {

// No call transfers more (MAX_RW_COUNT).
inline constexpr std::size_t most_transferred = 0x7ffff000;
// Files that are not on a disk get or give at most this much at once.
inline constexpr std::size_t transfer_step = std::size_t{1} << 20U;

// Whether the range could be memory of a program at all.
constexpr bool is_user_range(std::uint64_t address, std::uint64_t size) noexcept {
  constexpr std::uint64_t end = 0x7fff'ffff'f000;
  return size <= end && address <= end - size;
}

// Space for the bytes of one step, valid until the next use of this function or the next wait.
std::span<std::byte> scratch_buffer(std::size_t size);

class GuestBuffers {
 public:
  struct Range {
    std::uint64_t address = 0;
    std::uint64_t size = 0;
  };

  static OrErrno<GuestBuffers> one(std::uint64_t address, std::uint64_t size);
  // The array of readv(2), with its checks.
  static OrErrno<GuestBuffers> from(const Call& call, GuestPtr<const iovec> vectors,
                                    std::uint64_t count);

  std::size_t size() const noexcept { return size_; }
  std::span<const Range> ranges() const noexcept {
    return is_vector_ ? std::span(several_) : std::span(&single_, 1);
  }
  bool is_vector() const noexcept { return is_vector_; }
  bool is_aligned(std::uint64_t alignment) const noexcept;

  // How many of the first `most` bytes the program can access with PROT_READ or PROT_WRITE.
  std::size_t accessible(const Process& process, int protection, std::size_t most) const noexcept;
  // These begin `offset` bytes into the buffers, and return how many bytes they copied before a
  // fault or the end.
  std::size_t gather(Process& process, std::size_t offset, std::span<std::byte> into) const;
  std::size_t scatter(Process& process, std::size_t offset, std::span<const std::byte> data) const;

 private:
  template <class Byte, class Copy>
  std::size_t copy(std::size_t offset, std::span<Byte> bytes, Copy copy_range) const;

  Range single_;
  std::vector<Range> several_;
  bool is_vector_ = false;
  std::size_t size_ = 0;
};

}  // namespace piccolo::posix
