#pragma once

// The bytes that a stream has read from its backend, but not yet given to the program.

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/core/byte_buffer.hpp"

namespace piccolo::detail {

class ReadAhead {
 public:
  std::string_view unread() const noexcept { return std::string_view(bytes_).substr(taken_); }

  // The buffer for reads from the backend. `keep` adds its first bytes to the unread ones.
  std::span<std::byte> inbox() const noexcept { return inbox_.bytes(); }
  void keep(std::size_t count) {
    bytes_.erase(0, taken_);
    taken_ = 0;
    bytes_.append(reinterpret_cast<const char*>(inbox_.data()), count);
  }
  void put_back(std::span<const std::byte> bytes) {
    bytes_.replace(0, taken_, reinterpret_cast<const char*>(bytes.data()), bytes.size());
    taken_ = 0;
  }

  // Whether a read into `buffer` gets unread bytes instead of those of the backend.
  bool serves(std::span<const std::byte> buffer) const noexcept {
    return taken_ < bytes_.size() && buffer.data() != inbox_.data();
  }
  std::size_t take(std::span<std::byte> buffer) noexcept {
    const auto part = std::as_bytes(std::span(bytes_)).subspan(taken_);
    const std::size_t count = std::min(part.size(), buffer.size());
    std::copy_n(part.begin(), count, buffer.begin());
    taken_ += count;
    return count;
  }

 private:
  ByteBuffer inbox_{4096};
  std::string bytes_;
  std::size_t taken_ = 0;
};

}  // namespace piccolo::detail
