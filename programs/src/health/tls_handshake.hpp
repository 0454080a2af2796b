#pragma once

// Tells from the headers of its records whether a TLS connection got past its handshake.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "piccolo/net_sim/observer.hpp"

namespace piccolo::programs {

class TlsHandshake {
 public:
  enum class State : std::uint8_t {
    unanswered,
    answered,  // the server has begun to send its part, which has its certificate
    working,   // the server has answered data of the client
    // One side has sent an alert about a certificate, or an encrypted one in place of its next
    // step.
    refused,
    failed_otherwise,  // an alert has named another cause, such as an unknown issuer
  };

  // Whether a client begins a handshake with these bytes. Another protocol may come before them.
  static bool begins_with(std::span<const std::byte> bytes);

  // The first bytes are those for which `begins_with` holds.
  void add(Role sender, std::span<const std::byte> bytes);
  State state() const noexcept { return state_; }

 private:
  struct Direction {
    std::vector<std::uint8_t> start;  // of a record: its header, and two more bytes
    std::size_t to_skip = 0;
  };

  void add_record(Role sender, std::span<const std::uint8_t> start);

  std::array<Direction, 2> directions_;  // by the sender
  State state_ = State::unanswered;
  bool client_encrypts_ = false;
  unsigned encrypted_by_client_ = 0;  // records, without alerts
};

}  // namespace piccolo::programs
