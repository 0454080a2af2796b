#pragma once

// The frames of the protocol: docs/reference/rpc-protocol.md. It has only inline functions, so that
// reports can show messages without linking piccolo::rpc.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/core/error.hpp"
#include "piccolo/rpc/detail/cbor.hpp"

namespace piccolo::rpc::detail {

inline constexpr std::size_t length_bytes = 4;
inline constexpr std::string_view protocol_name = "piccolo-rpc";
inline constexpr std::uint8_t protocol_version = 1;
inline constexpr std::size_t hello_bytes_max = 255;
inline constexpr std::size_t name_bytes_max = 255;
// Of a request: kind, id, timeout, and the name with its length.
inline constexpr std::size_t header_bytes_max = 1 + 8 + 4 + 1 + name_bytes_max;

// Of the body of a data frame.
inline constexpr std::size_t data_bytes_max = std::size_t{64} << 10U;
// Each side of a stream may send so many bytes before it gets a credit.
inline constexpr std::size_t first_credit_bytes = std::size_t{16} << 10U;
inline constexpr std::uint8_t feature_streams = 1;
inline constexpr std::uint8_t feature_identity = 2;
inline constexpr std::uint8_t feature_entries = 4;

// The first frame in each direction.
struct Hello {
  std::uint8_t version = protocol_version;
  std::uint32_t silence_ms = 0;  // the sender closes a connection that is silent for so long
  std::uint32_t message_bytes_max = 0;
  std::uint32_t requests_max = 0;  // open ones on this connection; 0 from a client
  std::uint8_t features = 0;
  std::string identity = {};  // of the sender, with `feature_identity`
  // With `feature_entries`: the own entries of a peer set's server, separated by spaces, and the
  // random number of that node. See piccolo/core/detail/introduction.hpp.
  std::string entries = {};
  std::uint64_t instance = 0;

  bool operator==(const Hello&) const = default;
};

enum class Kind : std::uint8_t {
  request = 1,
  reply,
  error,
  cancel,
  heartbeat,
  goodbye,
  open,
  data,
  end,
  credit
};

// Whose number `Frame::code` is.
enum class Origin : std::uint8_t { rpc, posix, piccolo };

struct Frame {
  Kind kind = Kind::heartbeat;
  std::uint64_t id = 0;          // goodbye: that of the last request that may be executed
  std::uint32_t timeout_ms = 0;  // of a request; 0: none
  std::string_view name = {};    // of a request
  std::string_view body = {};    // of a request, a reply or data
  Origin origin = Origin::rpc;   // of an error
  std::uint16_t code = 0;
  std::uint32_t credit_bytes = 0;

  bool is_request() const noexcept { return kind == Kind::request || kind == Kind::open; }

  bool operator==(const Frame&) const = default;
};

// The codes of `Origin::rpc`, then the errors that never cross the network, and then those of
// streams and of identities.
inline constexpr std::uint16_t remote_codes = 6;
inline constexpr std::array<std::string_view, 16> error_names{
    "unknown_request", "bad_request",           "overloaded",       "shutting_down",
    "handler_failed",  "reply_too_long",        "request_too_long", "bad_reply",
    "bad_protocol",    "other_version",         "peer_silent",      "peer_not_reading",
    "drained",         "streams_not_supported", "wrong_member",     "own_identity"};

inline std::string_view rpc_error_name(int code) noexcept {
  const auto index = static_cast<std::size_t>(code) - 1;
  return index < error_names.size() ? error_names[index] : "unknown";
}

inline void append_hello(std::string& out, const Hello& hello) {
  const bool has_identity = (hello.features & feature_identity) != 0;
  const bool has_entries = (hello.features & feature_entries) != 0;
  const std::size_t optional_bytes =
      (hello.features != 0 ? 1 : 0) + (has_identity ? 1 + hello.identity.size() : 0) +
      (has_entries ? 1 + hello.entries.size() + sizeof hello.instance : 0);
  put_big_endian(out, protocol_name.size() + 1 + 3 * sizeof(std::uint32_t) + optional_bytes,
                 length_bytes);
  out.append(protocol_name).push_back(static_cast<char>(hello.version));
  for (const std::uint32_t each : {hello.silence_ms, hello.message_bytes_max, hello.requests_max})
    put_big_endian(out, each, sizeof each);
  if (hello.features != 0) put_big_endian(out, hello.features, 1);
  const auto put_text = [&out](const std::string& text) {
    put_big_endian(out, text.size(), 1);
    out += text;
  };
  if (has_identity) put_text(hello.identity);
  if (!has_entries) return;
  put_text(hello.entries);
  put_big_endian(out, hello.instance, sizeof hello.instance);
}

// Whether these first bytes of a stream, however few, can begin a hello.
inline bool can_begin_hello(std::string_view bytes) noexcept {
  const std::string_view name = bytes.size() > length_bytes ? bytes.substr(length_bytes) : "";
  return big_endian(bytes.substr(0, length_bytes - 1)) == 0 &&
         protocol_name.starts_with(name.substr(0, protocol_name.size()));
}

// These get a frame without its length. Of another version, a hello has only `version`.
inline std::optional<Hello> parse_hello(std::string_view bytes) {
  if (!bytes.starts_with(protocol_name) || bytes.size() == protocol_name.size()) return {};
  Hello hello{.version = static_cast<std::uint8_t>(bytes[protocol_name.size()])};
  bytes.remove_prefix(protocol_name.size() + 1);
  if (hello.version != protocol_version) return hello;
  for (std::uint32_t* each : {&hello.silence_ms, &hello.message_bytes_max, &hello.requests_max}) {
    if (bytes.size() < sizeof *each) return {};
    *each = static_cast<std::uint32_t>(big_endian(bytes.substr(0, sizeof *each)));
    bytes.remove_prefix(sizeof *each);
  }
  if (bytes.empty()) return hello;
  hello.features = static_cast<std::uint8_t>(bytes.front());
  bytes.remove_prefix(1);
  const auto take_text = [&bytes](std::string& text) {
    const std::size_t size = big_endian(bytes.substr(0, 1));
    if (bytes.size() < 1 + size) return false;
    text = bytes.substr(1, size);
    bytes.remove_prefix(1 + size);
    return true;
  };
  if ((hello.features & feature_identity) != 0 && !take_text(hello.identity)) return {};
  if ((hello.features & feature_entries) == 0) return hello;
  if (!take_text(hello.entries) || bytes.size() < sizeof hello.instance) return {};
  hello.instance = big_endian(bytes.substr(0, sizeof hello.instance));
  return hello;
}

inline std::optional<Frame> parse_frame(std::string_view bytes) noexcept {
  bool is_short = false;
  const auto take = [&](std::size_t size) {
    const std::string_view part = bytes.substr(0, size);
    is_short = is_short || part.size() < size;
    bytes.remove_prefix(part.size());
    return part;
  };
  Frame frame{.kind = static_cast<Kind>(big_endian(take(1)))};
  if (frame.kind < Kind::request || frame.kind > Kind::credit) return {};
  if (frame.kind != Kind::heartbeat) frame.id = big_endian(take(sizeof frame.id));
  if (frame.is_request()) {
    frame.timeout_ms = static_cast<std::uint32_t>(big_endian(take(sizeof frame.timeout_ms)));
    frame.name = take(big_endian(take(1)));
  } else if (frame.kind == Kind::error) {
    frame.origin = static_cast<Origin>(big_endian(take(1)));
    frame.code = static_cast<std::uint16_t>(big_endian(take(sizeof frame.code)));
  } else if (frame.kind == Kind::credit) {
    frame.credit_bytes = static_cast<std::uint32_t>(big_endian(take(sizeof frame.credit_bytes)));
  }
  if (frame.is_request() || frame.kind == Kind::reply || frame.kind == Kind::data)
    frame.body = take(bytes.size());
  if (is_short || !bytes.empty()) return {};
  return frame;
}

// Changes nothing if it throws std::bad_alloc.
inline void append_frame(std::string& out, const Frame& frame) {
  std::size_t size = 1 + frame.body.size() + (frame.kind == Kind::heartbeat ? 0 : sizeof frame.id);
  if (frame.is_request()) size += sizeof frame.timeout_ms + 1 + frame.name.size();
  if (frame.kind == Kind::error) size += 1 + sizeof frame.code;
  if (frame.kind == Kind::credit) size += sizeof frame.credit_bytes;
  out.reserve(out.size() + length_bytes + size);
  put_big_endian(out, size << 8U | static_cast<std::uint8_t>(frame.kind), length_bytes + 1);
  if (frame.kind != Kind::heartbeat) put_big_endian(out, frame.id, sizeof frame.id);
  if (frame.is_request()) {
    put_big_endian(out, frame.timeout_ms, sizeof frame.timeout_ms);
    put_big_endian(out, frame.name.size(), 1);
    out += frame.name;
  } else if (frame.kind == Kind::error) {
    put_big_endian(out, static_cast<std::uint8_t>(frame.origin), 1);
    put_big_endian(out, frame.code, sizeof frame.code);
  } else if (frame.kind == Kind::credit) {
    put_big_endian(out, frame.credit_bytes, sizeof frame.credit_bytes);
  }
  out += frame.body;
}

}  // namespace piccolo::rpc::detail
