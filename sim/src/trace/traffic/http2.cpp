// HTTP/2 without TLS: `GET /a` and `200 ok`, or `gRPC /shop.Payments/Charge {1: "order-7"}` and
// `gRPC OK {1: 30}`. Adjacent frames of one stream are one message. After those of another stream,
// a new message repeats its start.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/hpack.hpp"
#include "trace/traffic/http2_stream.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
constexpr std::size_t frame_head_bytes = 9;

enum class FrameType : std::uint8_t {
  data,
  headers,
  priority,
  reset,
  settings,
  push_promise,
  ping,
  go_away,
  window_update,
  continuation
};

std::uint32_t stream_id_in(std::string_view bytes) noexcept {
  return static_cast<std::uint32_t>(big_endian_number(bytes.substr(0, 4))) & 0x7fff'ffffU;
}

struct Http2Frame {
  FrameType type = FrameType::data;
  unsigned flags = 0;
  std::uint32_t stream = 0;
  std::string_view payload = {};
  std::uint64_t begin = 0;  // offsets in its direction
  std::uint64_t end = 0;

  bool ends_stream() const noexcept { return (flags & 0x1U) != 0; }
  bool ends_headers() const noexcept { return (flags & 0x4U) != 0; }

  // Without the padding and the priority.
  std::string_view data() const noexcept {
    std::string_view rest = payload;
    if (type == FrameType::continuation) return rest;
    if ((flags & 0x8U) != 0 && !rest.empty()) {
      const std::size_t padding = static_cast<unsigned char>(rest.front());
      rest.remove_prefix(1);
      rest.remove_suffix(std::min(padding, rest.size()));
    }
    if (type == FrameType::headers && (flags & 0x20U) != 0)
      rest.remove_prefix(std::min<std::size_t>(5, rest.size()));
    return rest;
  }

  std::string name() const {
    constexpr std::array names{"DATA",         "HEADERS", "PRIORITY", "RST_STREAM",   "SETTINGS",
                               "PUSH_PROMISE", "PING",    "GOAWAY",   "WINDOW_UPDATE"};
    const auto index = static_cast<std::size_t>(type);
    std::string text = index < names.size() ? names[index] : fmt::format("frame {}", index);
    if (type == FrameType::reset) return text + " " + error_at(0);
    if (type == FrameType::go_away) return text + " " + error_at(4);
    return text;
  }

  std::string error_at(std::size_t at) const {
    constexpr std::array names{"NO_ERROR",
                               "PROTOCOL_ERROR",
                               "INTERNAL_ERROR",
                               "FLOW_CONTROL_ERROR",
                               "SETTINGS_TIMEOUT",
                               "STREAM_CLOSED",
                               "FRAME_SIZE_ERROR",
                               "REFUSED_STREAM",
                               "CANCEL",
                               "COMPRESSION_ERROR",
                               "CONNECT_ERROR",
                               "ENHANCE_YOUR_CALM",
                               "INADEQUATE_SECURITY",
                               "HTTP_1_1_REQUIRED"};
    const std::uint64_t code = big_endian_number(payload.substr(std::min(at, payload.size()), 4));
    return code < names.size() ? names[code] : std::to_string(code);
  }
};

class Http2Decoder final : public Decoder {
 public:
  Http2Decoder() = default;
  Http2Decoder(std::uint64_t exchange, bool is_reply_secret) : exchanges_(exchange), newest_(1) {
    Http2Stream& stream = streams_[1];
    stream.exchange = exchange;
    stream.request.is_ended = true;
    stream.request.parts.is_body_secret = is_reply_secret;
  }

  void decode(const Write& write, std::vector<Message>& messages) override {
    from_ = write.from;
    std::string_view rest = side().unparsed.append(write.bytes);
    if (from_ == Role::client && !has_preface_) take_preface(rest, write.end());
    while (!side().is_opaque && (from_ == Role::server || has_preface_) &&
           rest.size() >= frame_head_bytes) {
      const std::size_t size = frame_head_bytes + big_endian_number(rest.substr(0, 3));
      if (rest.size() < size) break;
      const std::uint64_t begin = write.end() - rest.size();
      side().is_opaque =
          !take({static_cast<FrameType>(rest[3]), static_cast<unsigned char>(rest[4]),
                 stream_id_in(rest.substr(5)),
                 rest.substr(frame_head_bytes, size - frame_head_bytes), begin, begin + size});
      if (!side().is_opaque) rest.remove_prefix(size);
    }
    flush();
    control_end_ = 0;
    std::ranges::move(std::exchange(decoded_, {}), std::back_inserter(messages));
    if (side().is_opaque) binary_->decode({from_, write.end() - rest.size(), rest}, messages);
    side().unparsed.erase(0, side().unparsed.size() - (side().is_opaque ? 0 : rest.size()));
  }

 private:
  struct Side {
    std::string unparsed;
    HpackDecoder hpack;
    std::optional<Http2Frame> block_head;  // the first frame of `block`, without its payload
    std::string block;                     // of headers
    // The stream of the last message, if that can grow, and the offsets of that message.
    std::uint32_t stream = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    bool is_opaque = false;  // not understood
  };

  Side& side() noexcept { return sides_[static_cast<std::size_t>(from_)]; }

  void take_preface(std::string_view& rest, std::uint64_t end) {
    side().is_opaque |= !http2_preface.starts_with(rest.substr(0, http2_preface.size()));
    if (side().is_opaque || rest.size() < http2_preface.size()) return;
    has_preface_ = true;
    const std::uint64_t begin = end - rest.size();
    decoded_.push_back({.begin = begin, .end = begin + http2_preface.size(), .text = "HTTP/2"});
    rest.remove_prefix(http2_preface.size());
  }

  // False if the rest of this direction cannot be decoded.
  bool take(const Http2Frame& frame) {
    if (side().block_head.has_value() != (frame.type == FrameType::continuation)) return false;
    if (frame.type == FrameType::headers || frame.type == FrameType::push_promise ||
        frame.type == FrameType::continuation)
      return take_header_block(frame);
    const auto found = streams_.find(frame.stream);
    if (found != streams_.end() && frame.type == FrameType::data) {
      take_data(frame, found->second);
    } else if (found != streams_.end() && frame.type == FrameType::reset) {
      take_reset(frame, found->second);
    } else {
      add_control(frame);
    }
    return true;
  }

  bool take_header_block(const Http2Frame& frame) {
    if (!side().block_head) side().block_head.emplace(frame).payload = {};
    if (side().block.append(frame.data()).size() > message_bytes_max) return false;
    if (!frame.ends_headers()) return true;
    Http2Frame whole = *std::exchange(side().block_head, std::nullopt);
    whole.end = frame.end;
    const std::string block = std::exchange(side().block, {});
    const bool is_promise = whole.type == FrameType::push_promise;
    if (is_promise && block.size() < 4) return false;
    const auto fields = side().hpack.decode(std::string_view(block).substr(is_promise ? 4 : 0));
    if (!fields) return false;
    // Only the client opens streams with odd numbers.
    if (is_promise) return stream_id_in(block) % 2 == 0 && take_promise(whole, block, *fields);
    if (from_ == Role::client && whole.stream > newest_ && whole.stream % 2 == 1) {
      if (streams_.size() >= streams_max) return false;
      streams_[newest_ = whole.stream].exchange = ++exchanges_;
    }
    const auto found = streams_.find(whole.stream);
    if (found == streams_.end() || found->second.half(from_).is_ended) {
      add_control(whole);
    } else {
      take_headers(whole, *fields, found->second);
    }
    return true;
  }

  bool take_promise(const Http2Frame& frame, std::string_view block,
                    const std::vector<HeaderField>& fields) {
    const std::uint32_t id = stream_id_in(block);
    if (id == 0 || streams_.size() >= streams_max || streams_.contains(id)) return false;
    StreamHalf& request = streams_[id].request;
    request.add_fields(fields, Role::client);
    request.is_ended = true;
    add_alone(frame, "push " + request.parts.text()).content = request.parts.content;
    return true;
  }

  void take_headers(const Http2Frame& frame, const std::vector<HeaderField>& fields,
                    Http2Stream& stream) {
    StreamHalf& half = stream.half(from_);
    extend(frame);
    if (from_ == Role::server) half.parts.is_body_secret |= stream.request.has_secret_reply();
    half.add_fields(fields, from_);
    if (frame.ends_stream()) return end_half(stream);
    if (!half.parts.is_interim()) return;
    flush();
    side().stream = 0;
    half = {};
  }

  void take_data(const Http2Frame& frame, Http2Stream& stream) {
    StreamHalf& half = stream.half(from_);
    if (!half.has_header || half.is_ended) return add_control(frame);
    const std::string_view data = frame.data();
    if (!data.empty() && (!is_unflushed_ || side().stream != frame.stream)) begin_next_part(half);
    extend(frame);
    if (from_ == Role::server && stream.request.grpc)
      half.parts.is_body_secret |= stream.request.has_secret_reply();
    if (half.grpc) {
      buffered_ -= half.buffered();
      half.grpc->add(data, half.parts);
      if (buffered_ + half.buffered() > message_bytes_max) half.grpc->skip_message(half.parts);
      buffered_ += half.buffered();
    } else if (!data.empty()) {
      half.parts.add_body(data);
    }
    if (frame.ends_stream()) end_half(stream);
  }

  void take_reset(const Http2Frame& frame, Http2Stream& stream) {
    if (stream.reply.is_ended) {
      add_control(frame);
      return close(frame.stream);
    }
    if (from_ == Role::server) {
      extend(frame);
      stream.reply.ending = (stream.reply.has_header ? "; " : "") + frame.name();
      stream.reply.is_reset = stream.request.is_ended = true;
      return end_half(stream);
    }
    Message& message =
        add_alone(frame, on_one_line(frame.name() + " " + stream.request.parts.start));
    message.exchange = stream.exchange;
    message.is_error = true;
    stream.request.is_ended = true;
    if (std::exchange(stream.is_canceled, true)) return;
    // The server may still reply, or never mention the stream again.
    constexpr std::size_t canceled_max = 100;
    canceled_.push_back(frame.stream);
    if (canceled_.size() <= canceled_max) return;
    close(canceled_.front());
    canceled_.pop_front();
  }

  void begin_next_part(StreamHalf& half) {
    flush();
    if (!half.parts.begin_next_part()) return;
    half.known = half.parts.content.size();
    side().stream = 0;
  }

  // Adds the frame to the last message, or begins a new one.
  void extend(const Http2Frame& frame) {
    if (side().stream != frame.stream) {
      flush();
      side().stream = frame.stream;
      side().begin = frame.begin;
    }
    side().end = frame.end;
    is_unflushed_ = true;
  }

  void flush() {
    if (!std::exchange(is_unflushed_, false)) return;
    Http2Stream& stream = streams_.at(side().stream);
    Message& message = decoded_.emplace_back(stream.message(from_));
    message.begin = side().begin;
    message.end = side().end;
    StreamHalf& half = stream.half(from_);
    if (half.parts.is_large() && half.parts.begin_next_part()) side().stream = 0;
    half.known = half.parts.content.size();
  }

  void end_half(Http2Stream& stream) {
    stream.half(from_).is_ended = true;
    const std::uint32_t id = side().stream;
    flush();
    if (stream.request.is_ended && stream.reply.is_ended) close(id);
  }

  void close(std::uint32_t id) {
    flush();
    if (const auto stream = streams_.extract(id))
      buffered_ -= stream.mapped().request.buffered() + stream.mapped().reply.buffered();
  }

  Message& add_alone(const Http2Frame& frame, std::string text) {
    flush();
    side().stream = 0;
    return decoded_.emplace_back(frame.begin, frame.end, true, std::move(text));
  }

  // A frame that is part of no request or reply.
  void add_control(const Http2Frame& frame) {
    const bool is_routine_frame =
        frame.type != FrameType::reset && frame.type != FrameType::go_away;
    if (is_routine_frame && is_unflushed_) return;  // it would cut that message in two
    if (is_routine_frame && !decoded_.empty() && decoded_.back().end == control_end_) {
      decoded_.back().text += "; " + frame.name();
      decoded_.back().end = frame.end;
    } else {
      add_alone(frame, frame.name());
    }
    control_end_ = frame.end;
  }

  static constexpr std::size_t streams_max = 10'000;

  std::array<Side, 2> sides_;
  std::unique_ptr<Decoder> binary_ = make_binary_decoder();
  bool has_preface_ = false;
  std::map<std::uint32_t, Http2Stream> streams_;  // the open ones
  std::deque<std::uint32_t> canceled_;
  std::uint64_t exchanges_ = 0;
  std::uint32_t newest_ = 0;  // of the client's streams
  std::size_t buffered_ = 0;  // bytes of gRPC's messages in all streams

  // Of the current write.
  Role from_ = Role::client;
  std::vector<Message> decoded_;
  bool is_unflushed_ = false;      // the last message has grown since it was added to `decoded_`
  std::uint64_t control_end_ = 0;  // of the last message of `add_control`
};

}  // namespace

Match begins_http2(std::string_view bytes) {
  if (bytes.starts_with(http2_preface)) return Match::yes;
  return http2_preface.starts_with(bytes) ? Match::needs_more : Match::no;
}

// A short SETTINGS frame.
Match begins_http2_server(std::string_view bytes) {
  std::string head(bytes.substr(0, frame_head_bytes));
  if (head.size() > 2 && static_cast<unsigned char>(head[2]) % 6 == 0) head[2] = '\0';
  if (!std::string_view("\0\0\0\4\0\0\0\0\0", frame_head_bytes).starts_with(head)) return Match::no;
  return head.size() == frame_head_bytes ? Match::yes : Match::needs_more;
}

std::unique_ptr<Decoder> make_http2_decoder() { return std::make_unique<Http2Decoder>(); }

std::unique_ptr<Decoder> make_upgraded_http2_decoder(std::uint64_t exchange, bool is_reply_secret) {
  return std::make_unique<Http2Decoder>(exchange, is_reply_secret);
}

}  // namespace piccolo::sim::traffic
