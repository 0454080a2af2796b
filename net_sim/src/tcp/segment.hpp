#pragma once

// A TCP segment in flight. Offsets have 64 bits and start at 0 on both sides. A FIN has the offset
// after the last byte.

#include <array>
#include <cstdint>
#include <span>

#include "packet.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "tcp/range_set.hpp"

namespace piccolo {

class Connection;

// An IP header has 20 or 40 bytes (RFC 791, 8200), a TCP header with timestamps 32 (RFC 9293,
// 7323).
inline constexpr std::uint32_t header_bytes_v4 = 52;
inline constexpr std::uint32_t header_bytes_v6 = 72;

struct Segment final : Packet {
  static constexpr std::uint8_t syn = 1;
  static constexpr std::uint8_t ack = 2;
  static constexpr std::uint8_t fin = 4;
  static constexpr std::uint8_t rst = 8;
  static constexpr std::uint8_t probe = 16;   // asks for an acknowledgement
  static constexpr std::uint8_t forged = 32;  // a reset of a gateway, which no filter stops

  [[gnu::flatten]] void fire() noexcept override;
  void recycle() noexcept override;
  Packet& duplicate() override;
  void show(PacketView& view, std::vector<std::byte>& payload) const override;

  bool has(unsigned all_of) const noexcept { return (flags & all_of) == all_of; }
  std::span<const Range> selected() const noexcept {
    return std::span(selective).first(selective_count);
  }

  Connection* connection = nullptr;
  Segment* next_free = nullptr;
  std::uint64_t acknowledged = 0;
  std::uint64_t limit = 0;           // the sender of this segment accepts data up to this offset
  TimePoint sent;                    // the timestamps of RFC 7323
  TimePoint echo;                    // `sent` of the segment that this one answers
  std::array<Range, 3> selective{};  // received after `acknowledged`, the latest range first
  std::uint8_t selective_count = 0;
  std::uint8_t flags = 0;
  Role to = Role::client;
};

}  // namespace piccolo
