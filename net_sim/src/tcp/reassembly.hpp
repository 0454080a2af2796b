#pragma once

// The received part of a stream: all bytes before an offset, and ranges after it that arrived out
// of order.

#include <array>
#include <cstdint>

#include "tcp/range_set.hpp"

namespace piccolo {

class Reassembly {
 public:
  // All bytes before this offset have arrived.
  std::uint64_t received() const noexcept { return received_; }
  bool has_gap() const noexcept { return !out_of_order_.empty(); }

  // Adds bytes that have arrived. Returns true if `received` advances.
  bool take(std::uint64_t begin, std::uint32_t length) noexcept {
    const std::uint64_t end = begin + length;
    if (length == 0 || end <= received_) return false;
    if (begin > received_) {
      latest_ = out_of_order_.insert({begin, end});
      return false;
    }
    received_ = end;
    if (out_of_order_.empty()) [[likely]]
      return true;
    out_of_order_.discard_before(received_);
    if (!out_of_order_.empty() && out_of_order_.ranges().front().begin == received_) {
      received_ = out_of_order_.ranges().front().end;
      out_of_order_.discard_before(received_);
    }
    return true;
  }

  // Writes the ranges after the first gap for a selective acknowledgement (RFC 2018), beginning
  // with the latest one, as many as fit. Returns their number. There must be a gap.
  template <std::size_t N>
  std::uint8_t report(std::array<Range, N>& ranges) const noexcept {
    std::uint8_t count = 0;
    ranges[count++] = latest_;
    for (const Range& range : out_of_order_.ranges()) {
      if (count == N) break;
      if (range != latest_) ranges[count++] = range;
    }
    return count;
  }

 private:
  std::uint64_t received_ = 0;
  RangeSet out_of_order_;
  Range latest_;  // the last range that was added to `out_of_order_`
};

}  // namespace piccolo
