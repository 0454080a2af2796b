#pragma once

// Limits the memory for the items of containers while a message is decoded, because one byte can
// decode to a whole struct. It belongs to the thread, so that it also covers a user's codec that
// calls the default one.
//
// There are two limits. A message that spells out all its fields can be small and still honest,
// such as a long list of empty optionals, so its limit is generous. Fields that a message leaves
// out did not exist in the sender's memory either, so they have a strict limit.

#include <algorithm>
#include <cstddef>
#include <utility>

namespace piccolo::rpc::detail {

class DecodeBudget {
 public:
  // `Limits` is `rpc::Options`, whose header codec.hpp must not include: see CONTRIBUTING.md.
  template <class Limits>
  DecodeBudget(const Limits& options, std::size_t encoded_bytes) noexcept
      : strict_limit_(std::max(options.memory_bytes_max, ordinary_growth * encoded_bytes)),
        limit_(std::max(strict_limit_, options.decoded_bytes_max)),
        outer_(std::exchange(current(), this)) {}
  ~DecodeBudget() { current() = outer_; }
  DecodeBudget(const DecodeBudget&) = delete;
  DecodeBudget& operator=(const DecodeBudget&) = delete;

  // Null if there is no limit.
  static DecodeBudget*& current() noexcept {
    constinit thread_local DecodeBudget* budget = nullptr;
    return budget;
  }

  // These two return false if that is too much.
  bool charge(std::size_t bytes) noexcept {
    used_ += bytes;
    return !is_exceeded();
  }
  bool charge_missing_field(std::size_t bytes) noexcept {
    missing_ += bytes;
    return !is_exceeded();
  }

  std::size_t used() const noexcept { return used_; }
  // Whether the message is acceptable so far even if all its fields turn out to be missing.
  bool is_modest() const noexcept { return used_ <= strict_limit_; }
  bool lacks_too_many_fields() const noexcept { return missing_ > strict_limit_ && !is_modest(); }
  bool is_exceeded() const noexcept { return used_ > limit_ || lacks_too_many_fields(); }

 private:
  // So that containers of numbers or strings fit under any limit that lets their bytes in.
  static constexpr std::size_t ordinary_growth = 64;

  const std::size_t strict_limit_;
  const std::size_t limit_;
  std::size_t used_ = 0;
  std::size_t missing_ = 0;
  DecodeBudget* const outer_;
};

}  // namespace piccolo::rpc::detail
