#pragma once

// Limits the memory for the items of containers while a message is decoded, because one byte can
// decode to a whole struct. It belongs to the thread, so that it also covers a user's codec that
// calls the default one.
//
// On a server, a message may take `memory_bytes_max`. Other requests may hold a part of that
// memory, and what they leave is the request's *room*. Decoding stops as soon as it needs more
// than that, and is repeated later.
//
// A client has two limits. A reply that spells out all its fields can be small and still honest,
// such as a long list of empty optionals, so its limit is generous. Fields that a reply leaves out
// did not exist in the sender's memory either, so they have a strict limit.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace piccolo::rpc::detail {

enum class Receiver : std::uint8_t { server, client };

class DecodeBudget {
 public:
  // `Limits` is `rpc::Options`, whose header codec.hpp must not include: see CONTRIBUTING.md.
  template <class Limits>
  DecodeBudget(const Limits& options, std::size_t encoded_bytes,
               Receiver receiver = Receiver::server, std::size_t room = SIZE_MAX) noexcept
      : strict_limit_(std::max(options.memory_bytes_max,
                               receiver == Receiver::client ? ordinary_growth * encoded_bytes : 0)),
        limit_(
            std::max(strict_limit_, receiver == Receiver::client ? options.decoded_bytes_max : 0)),
        room_(room),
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
    return !is_exceeded() && used_ <= room_;
  }
  bool charge_missing_field(std::size_t bytes) noexcept {
    missing_ += bytes;
    return !is_exceeded();
  }

  std::size_t used() const noexcept { return used_; }
  // Whether the message is acceptable so far even if all its fields turn out to be missing.
  bool is_modest() const noexcept { return used_ <= strict_limit_; }
  bool is_exceeded() const noexcept {
    return used_ > limit_ || (missing_ > strict_limit_ && !is_modest());
  }
  // Whether decoding has only stopped because the memory is in use at the moment.
  bool lacks_room() const noexcept { return used_ > room_ && !is_exceeded(); }

 private:
  // So that a client gets containers of numbers or strings under any limit that lets their bytes
  // in.
  static constexpr std::size_t ordinary_growth = 64;

  const std::size_t strict_limit_;
  const std::size_t limit_;
  const std::size_t room_;
  std::size_t used_ = 0;
  std::size_t missing_ = 0;
  DecodeBudget* const outer_;
};

}  // namespace piccolo::rpc::detail
