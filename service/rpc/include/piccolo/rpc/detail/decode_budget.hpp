#pragma once

// Limits the memory for the items of containers while a message is decoded, because one byte can
// decode to a whole struct. It belongs to the thread, so that it also covers a user's codec that
// calls the default one.

#include <algorithm>
#include <cstddef>
#include <utility>

namespace piccolo::rpc::detail {

class DecodeBudget {
 public:
  DecodeBudget(std::size_t memory_bytes_max, std::size_t encoded_bytes) noexcept
      : limit_(std::max(memory_bytes_max, ordinary_growth * encoded_bytes)),
        outer_(std::exchange(current(), this)) {}
  ~DecodeBudget() { current() = outer_; }
  DecodeBudget(const DecodeBudget&) = delete;
  DecodeBudget& operator=(const DecodeBudget&) = delete;

  // Null if there is no limit.
  static DecodeBudget*& current() noexcept {
    constinit thread_local DecodeBudget* budget = nullptr;
    return budget;
  }

  // Returns false if that is too much.
  bool charge(std::size_t bytes) noexcept {
    used_ += bytes;
    return !is_exceeded();
  }
  std::size_t used() const noexcept { return used_; }
  bool is_exceeded() const noexcept { return used_ > limit_; }

 private:
  // So that containers of numbers or strings fit under any limit that lets their bytes in.
  static constexpr std::size_t ordinary_growth = 64;

  const std::size_t limit_;
  std::size_t used_ = 0;
  DecodeBudget* const outer_;
};

}  // namespace piccolo::rpc::detail
