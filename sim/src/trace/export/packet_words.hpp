#pragma once

// A packet in a few words.

#include <string>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

// "SYN", "36 bytes", "datagram of 9 bytes, part 2 of 3", "port unreachable". The text of a message
// replaces its size.
std::string packet_words(const RecordedPacket& recorded);

// An acknowledgement without data.
bool is_plain_ack(const PacketView& packet) noexcept;

}  // namespace piccolo::sim
