#pragma once

// Slows down the guessing of passwords. After some failures from an address, every login from there
// waits before its password is checked. If only wrong ones waited, the lack of a prompt reply would
// give the answer.

#include <cstddef>
#include <map>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::store {

class Logins {
 public:
  static constexpr Duration longest_delay = std::chrono::seconds(1);
  // Failures from further addresses slow down all addresses that are not listed.
  static constexpr std::size_t addresses_max = 1024;

  Duration delay(const Address& from, TimePoint now) const;
  void failed(const Address& from, TimePoint now);

 private:
  // When all failures of an address are forgotten. Each takes a second.
  std::map<Address, TimePoint> forgotten_at_;
  TimePoint others_forgotten_at_;
};

}  // namespace piccolo::store
