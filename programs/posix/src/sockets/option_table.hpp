#pragma once

// The table of socket options. Each option that Linux 6.1 has for the simulated families has a row,
// which says how faithful it is. The reference page prints them.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sockets/socket.hpp"

namespace piccolo::posix {

// What a program passes to setsockopt(2).
struct OptionInput {
  std::span<const std::byte> bytes;
  std::optional<int> number;  // empty if it is too short for one, by the rules of its level
};
using OptionOutput = OrErrno<std::vector<std::byte>>;

// Null for a direction that Linux does not have either.
struct OptionAccess {
  std::int64_t (*set)(Socket&, const OptionInput&) = nullptr;
  OptionOutput (*get)(Socket&) = nullptr;
};

struct SocketOption {
  enum class Status : std::uint8_t {
    works,     // as on Linux, except for what a note says
    harmless,  // is checked, stored and read back; the note says why it needs no effect
    refused,   // fails with ENOPROTOOPT, or with the error in its note
  };

  int level = 0;
  int name = 0;
  std::string_view text;  // of the name: "SO_LINGER"
  Status status = Status::refused;
  OptionAccess access = {};
  std::string_view note = {};  // Markdown
};

// By level, in the order of the man pages.
std::span<const SocketOption> socket_options() noexcept;

// As setsockopt(2) and getsockopt(2). A refusal is left in the socket.
std::int64_t set_option(Socket& socket, int level, int name, std::span<const std::byte> value);
// At most `room` bytes.
OptionOutput get_option(Socket& socket, int level, int name, std::size_t room);

}  // namespace piccolo::posix
