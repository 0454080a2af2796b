#pragma once

// The bytes of one direction of a stream, addressed by their offset from its beginning. The ring
// grows with the bytes in use. The caller limits them.

#include <cstddef>
#include <cstdint>
#include <span>

#include "piccolo/core/byte_buffer.hpp"

namespace piccolo {

class ByteRing {
 public:
  std::uint64_t begin() const noexcept { return begin_; }
  std::uint64_t end() const noexcept { return end_; }

  void append(std::span<const std::byte> bytes);
  // Copies the bytes that begin at `offset`. The ring must contain all of them.
  void copy_out(std::uint64_t offset, std::span<std::byte> to) const noexcept;
  // Removes the bytes before `offset`.
  void discard_before(std::uint64_t offset) noexcept;

 private:
  [[gnu::noinline]] void grow_to(std::size_t bytes);

  ByteBuffer storage_;  // its size is a power of two or zero
  std::uint64_t begin_ = 0;
  std::uint64_t end_ = 0;
};

}  // namespace piccolo
