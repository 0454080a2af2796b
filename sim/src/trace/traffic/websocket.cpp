// WebSocket (RFC 6455), also with permessage-deflate (RFC 7692): `publish 7`, `(close 1000)`.

#include <fmt/format.h>

#include <array>
#include <optional>
#include <utility>

#include "trace/traffic/boost_beast.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

struct WebSocketFrame {
  enum Opcode : std::uint8_t {
    continuation = 0,
    text = 1,
    binary = 2,
    close = 8,
    ping = 9,
    pong = 10
  };

  // Nothing until the header is complete.
  static std::optional<WebSocketFrame> parse(std::string_view bytes) {
    if (bytes.size() < 2) return std::nullopt;
    const auto first = static_cast<unsigned char>(bytes[0]);
    const auto second = static_cast<unsigned char>(bytes[1]);
    const std::uint64_t small = second & 0x7fU;
    const std::size_t of_length = small < 126 ? 0 : (small - 126) * 6 + 2;
    const std::size_t of_key = (second & 0x80U) != 0 ? 4 : 0;
    if (bytes.size() < 2 + of_length + of_key) return std::nullopt;
    return WebSocketFrame{first, 2 + of_length + of_key,
                          of_length == 0 ? small : big_endian_number(bytes.substr(2, of_length)),
                          bytes.substr(2 + of_length, of_key)};
  }

  unsigned opcode() const noexcept { return flags & 0x3fU; }  // invalid with an unknown extension
  bool is_last() const noexcept { return (flags & 0x80U) != 0; }
  bool is_compressed() const noexcept { return (flags & 0x40U) != 0; }
  bool is_control() const noexcept { return opcode() >= close && opcode() <= pong; }
  std::string payload_in(std::string_view bytes) const {
    std::string payload(bytes.substr(header_size, size));
    for (std::size_t at = 0; !key.empty() && at < payload.size(); ++at)
      payload[at] = static_cast<char>(payload[at] ^ key[at % 4]);
    return payload;
  }

  unsigned flags = 0;
  std::size_t header_size = 0;
  std::uint64_t size = 0;
  std::string_view key;
};

// The stream keeps its window, which does no harm if the sender resets its own.
bool inflate_message(boost::beast::zlib::inflate_stream& stream, std::string& data) {
  namespace zlib = boost::beast::zlib;
  const std::string input = std::exchange(data, {}).append("\0\0\xff\xff", 4);
  zlib::z_params at{};
  at.next_in = input.data();
  at.avail_in = input.size();
  for (std::array<char, 16'384> piece{}; data.size() <= message_bytes_max;) {
    at.next_out = piece.data();
    at.avail_out = piece.size();
    boost::beast::error_code error;
    stream.write(at, zlib::Flush::sync, error);
    data.append(piece.data(), piece.size() - at.avail_out);
    if (error == zlib::error::end_of_stream) stream.reset();
    if (error) return error == zlib::error::end_of_stream || error == zlib::error::need_buffers;
  }
  return false;
}

class WebSocketDecoder final : public Decoder {
 public:
  explicit WebSocketDecoder(bool is_reply_secret) noexcept : is_reply_secret_(is_reply_secret) {}

  void decode(const Write& write, std::vector<Message>& messages) override {
    Side& side = sides_[write.side()];
    if (side.rest) return side.rest->decode(write, messages);
    std::string_view unread = side.buffer.append(write.bytes);
    while (const auto frame = WebSocketFrame::parse(unread)) {
      const bool is_valid = side.accepts(*frame);
      if (is_valid && frame->header_size + frame->size > unread.size()) break;
      const Write rest{write.from, write.end() - unread.size(), unread};
      if (is_valid && add(side, *frame, rest, messages)) {
        unread.remove_prefix(frame->header_size + frame->size);
        continue;
      }
      side.rest = make_binary_decoder();
      side.rest->decode(rest, messages);
      unread = {};
    }
    side.buffer.erase(0, side.buffer.size() - unread.size());
  }

 private:
  struct Side {
    bool accepts(const WebSocketFrame& frame) const noexcept {
      if (frame.is_control()) return frame.is_last() && frame.size < 126;
      return frame.opcode() <= WebSocketFrame::binary &&
             (frame.opcode() == WebSocketFrame::continuation) == is_within_message &&
             frame.size <= message_bytes_max - message.content.size();
    }

    std::string buffer;
    Message message;      // its fragments so far
    MaskedPieces pieces;  // a tunnel splits text anywhere
    bool is_within_message = false;
    bool is_compressed = false;
    boost::beast::zlib::inflate_stream inflater;
    std::unique_ptr<Decoder> rest;  // after bytes that are not a frame
  };

  bool add(Side& side, const WebSocketFrame& frame, const Write& at, std::vector<Message>& to) {
    const std::uint64_t end = at.offset + frame.header_size + frame.size;
    const std::string payload = frame.payload_in(at.bytes);
    if (frame.is_control()) {
      to.push_back({.begin = at.offset, .end = end, .text = control_text(frame, payload)});
      return true;
    }
    if (!std::exchange(side.is_within_message, !frame.is_last())) {
      side.message.begin = at.offset;
      side.is_compressed = frame.is_compressed();
    }
    side.message.content += payload;
    side.message.end = end;
    if (!frame.is_last()) return true;
    if (side.is_compressed && !inflate_message(side.inflater, side.message.content)) return false;
    describe(at.from, to.emplace_back(std::exchange(side.message, {})));
    return true;
  }

  static std::string control_text(const WebSocketFrame& frame, std::string_view payload) {
    if (frame.opcode() != WebSocketFrame::close)
      return frame.opcode() == WebSocketFrame::ping ? "(ping)" : "(pong)";
    if (payload.size() < 2) return "(close)";
    const std::string_view reason = payload.substr(2);
    return fmt::format("(close {}{})", big_endian_number(payload.substr(0, 2)),
                       !reason.empty() && is_text(reason) ? " " + masked(reason) : "");
  }

  // Nothing ties a reply to its request. So as for plain text, an exchange is all that the client
  // sends until the server answers, and that answer.
  void describe(Role from, Message& message) {
    const bool is_request = from == Role::client;
    if (std::exchange(is_answered_, !is_request) && is_request) ++exchange_;
    is_reply_secret_ |= is_request && asks_for_secret(message.content);
    message.exchange = exchange_;
    message.is_binary = !is_text(message.content);
    if (message.is_binary || message.content.empty()) {
      message.text = size_text(message.content.size());
      return;
    }
    message.text = sides_[std::to_underlying(from)].pieces.add(message.content).value_or("");
    if (message.text.empty() || (!is_request && is_reply_secret_)) message.text = mask;
  }

  std::array<Side, 2> sides_;                         // by role
  std::uint64_t exchange_ = std::uint64_t{1} << 40U;  // above those of HTTP
  bool is_answered_ = false;
  bool is_reply_secret_;  // for good, because any later message can be that reply
};

}  // namespace

std::unique_ptr<Decoder> make_websocket_decoder(bool is_reply_secret) {
  return std::make_unique<WebSocketDecoder>(is_reply_secret);
}

}  // namespace piccolo::sim::traffic
