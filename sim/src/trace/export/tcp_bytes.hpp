#pragma once

// The bytes of TCP segments: computes sequence numbers, windows and options from the simulator's
// offsets.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

class TcpBytes {
 public:
  // Call it in the order of sending. `answers_syn`: the segment is a reset that refuses a SYN.
  std::string segment(const PacketView& packet, std::string_view payload, bool answers_syn);

 private:
  // From one end to the other.
  struct Direction {
    std::uint64_t fin_at = UINT64_MAX;  // offset of the FIN, after it was sent
    std::uint64_t sent = 0;             // offset after everything sent so far, including a FIN
    std::uint32_t scale = 0;            // window scale
  };

  static std::uint32_t wire_sequence(const PacketView& packet, Direction& direction);

  std::unordered_map<std::uint64_t, Direction> directions_;
};

}  // namespace piccolo::sim
