#pragma once

// Each program is a server or a load: `PROGRAM KIND` prints its port and serves until it is killed,
// and `PROGRAM KIND PORT [BYTES]` makes the round trips.

#include <cstddef>
#include <cstdint>
#include <iostream>
#include <span>
#include <string>

namespace piccolo::bench {

inline constexpr int connections = 64;
inline constexpr int trips_per_connection = 500;  // `measure` knows the product
inline constexpr std::size_t message_bytes = 64;

// On each connection, for the kind `stream`. `measure` knows these too.
constexpr std::size_t messages_per_stream(std::size_t bytes) noexcept {
  return bytes > message_bytes ? 500 : 5000;
}

struct Role {
  explicit Role(std::span<char*> words)
      : kind(words.size() > 1 ? words[1] : ""),
        port(static_cast<std::uint16_t>(words.size() > 2 ? std::stoi(words[2]) : 0)),
        bytes(words.size() > 3 ? std::stoul(words[3]) : message_bytes) {}

  std::string kind;
  std::uint16_t port;  // 0: it is the server
  std::size_t bytes;
};

inline void announce(int port) { std::cout << port << '\n' << std::flush; }

}  // namespace piccolo::bench
