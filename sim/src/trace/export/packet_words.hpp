#pragma once

// A packet in a few words.

#include <string>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

// "SYN", "36 bytes", "datagram of 9 bytes, part 2 of 3", "port unreachable".
std::string packet_words(const PacketView& packet);

// An acknowledgement without data.
bool is_plain_ack(const PacketView& packet) noexcept;

}  // namespace piccolo::sim
