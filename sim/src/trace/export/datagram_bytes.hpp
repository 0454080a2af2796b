#pragma once

// The bytes of datagrams, their fragments, and the ICMP messages that quote them.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "piccolo/sim/detail/recording.hpp"
#include "trace/export/ip_bytes.hpp"

namespace piccolo::sim {

class DatagramBytes {
 public:
  // The result includes the IP header. `payload`: that of the whole datagram.
  std::string fragment(const PacketView& packet, std::string_view payload);
  // An ICMP message "port unreachable". `payload`: that of the datagram that caused it.
  std::string unreachable(const PacketView& packet, std::string_view payload);

 private:
  struct Sent {
    std::uint16_t from = 0;
    std::uint16_t to = 0;
    std::uint32_t id = 0;
  };

  const Sent& sent(const PacketView& packet);

  std::unordered_map<std::uint64_t, Sent> sent_;  // by socket and datagram number
  std::uint32_t ids_ = 0;
};

}  // namespace piccolo::sim
