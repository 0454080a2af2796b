#pragma once

// The memory of the interpreter. Blocks are never freed: `rewind` returns all of it to the saved
// state, so nothing that a script did can be seen by the next.
//
// Lua hashes tables and functions by the low 32 bits of their addresses, which decides the order of
// `pairs`. The arena begins at a multiple of 4 GiB, so these bits are the same in every process.

#include <cstddef>
#include <vector>

#include "scripts/frozen/limits.hpp"

namespace piccolo::store::lua {

class Arena {
 public:
  Arena();  // throws `std::bad_alloc`
  ~Arena();
  Arena(const Arena&) = delete;
  Arena& operator=(const Arena&) = delete;

  // Null if more than `memory_bytes_max` would be in use, or if the process has no more memory.
  void* allocate(std::size_t bytes) noexcept;
  // The latter, since the last `rewind`.
  bool has_failed() const noexcept { return has_failed_; }
  // Since the last `rewind`.
  std::size_t used() const noexcept { return end_ - reserved_bytes; }

  void save();
  void rewind() noexcept;

 private:
  // For the saved state. The addresses in a script do not depend on how much of it is used.
  static constexpr std::size_t reserved_bytes = std::size_t{128} << 10U;
  static constexpr std::size_t mapped_bytes = reserved_bytes + memory_bytes_max;

  std::byte* begin_;
  std::size_t end_ = 0;
  std::size_t writable_ = 0;  // only this much counts towards `ulimit -d`
  bool has_failed_ = false;
  std::vector<std::byte> saved_;
};

}  // namespace piccolo::store::lua
