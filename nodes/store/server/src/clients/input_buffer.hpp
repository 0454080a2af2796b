#pragma once

// The bytes that a client has sent and that are not executed yet. It grows for a large request, and
// shrinks after it.

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <utility>

#include "piccolo/core/byte_buffer.hpp"

namespace piccolo::store {

class InputBuffer {
 public:
  std::string_view rest() const noexcept {
    return {reinterpret_cast<const char*>(memory_.data()) + begin_, end_ - begin_};
  }
  void remove(std::size_t bytes) noexcept { begin_ += bytes; }
  std::size_t capacity() const noexcept { return memory_.size(); }

  // Space for the next read, which is never empty. Moves `rest`.
  std::span<std::byte> space() {
    const std::size_t size = end_ - begin_;
    const std::size_t wanted = size < memory_.size() ? memory_.size() : 2 * size;
    const std::size_t capacity = size == 0 ? usual_size : wanted;
    if (capacity != memory_.size()) {
      ByteBuffer other(capacity);
      std::copy_n(memory_.data() + begin_, size, other.data());
      memory_ = std::move(other);
    } else if (begin_ > 0) {
      std::copy_n(memory_.data() + begin_, size, memory_.data());
    }
    begin_ = 0;
    end_ = size;
    return memory_.bytes().subspan(end_, std::min(longest_read, capacity - end_));
  }
  void add(std::size_t bytes) noexcept { end_ += bytes; }

 private:
  // So that the requests of one read do not keep other clients waiting for long.
  static constexpr std::size_t longest_read = 64 << 10;
  // Recycled (block_pool.hpp), and enough for some hundred small requests.
  static constexpr std::size_t usual_size = 16 << 10;

  ByteBuffer memory_{usual_size};
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace piccolo::store
