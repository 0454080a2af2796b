// The protocol of piccolo::rpc: `#3 Put ["key", 7]`, and `#3 Put reply 12`.

#include <fmt/format.h>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "piccolo/rpc/detail/cbor_text.hpp"
#include "piccolo/rpc/detail/frame_texts.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/grpc.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

namespace wire = rpc::detail;

class RpcDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    Side& side = sides_[write.side()];
    if (side.rest) return side.rest->decode(write, messages);
    std::string_view unread = side.buffer.append(write.bytes);
    while (!unread.empty()) {
      const std::uint64_t begin = write.end() - unread.size();
      const std::size_t size =
          wire::length_bytes + wire::big_endian(unread.substr(0, wire::length_bytes));
      if (size <= message_bytes_max && size > unread.size()) break;
      Message message{.begin = begin, .end = begin + size};
      if (size > message_bytes_max ||
          !describe(unread.substr(wire::length_bytes, size - wire::length_bytes), side, message,
                    write.from)) {
        side.rest = make_binary_decoder();
        side.rest->decode({write.from, begin, unread}, messages);
        unread = {};
      } else {
        messages.push_back(std::move(message));
        unread.remove_prefix(size);
      }
    }
    side.buffer.erase(0, side.buffer.size() - unread.size());
  }

 private:
  struct Side {
    std::string buffer;
    std::unique_ptr<Decoder> rest;               // after bytes that are not a frame
    std::map<std::uint64_t, std::string> parts;  // the incomplete message of each stream
  };

  bool describe(std::string_view bytes, Side& side, Message& message, Role from) {
    if (message.begin == 0) {
      const std::optional<wire::Hello> hello = wire::parse_hello(bytes);
      if (hello) message.text = fmt::format("hello, piccolo-rpc {}", hello->version);
      return hello.has_value();
    }
    const std::optional<wire::Frame> frame = wire::parse_frame(bytes);
    if (!frame || !is_text(frame->name)) return false;
    const wire::Shape shape = frames_.shape_of_body(*frame, from == Role::client);
    if (frame->kind == wire::Kind::data) return describe_data(*frame, shape, side, message);
    const bool is_request = frame->is_request();

    const bool is_answer = frame->kind == wire::Kind::reply || frame->kind == wire::Kind::error;
    // Fields have no names on the wire, so only the request can tell that they are credentials.
    bool is_secret =
        is_request ? is_grpc_login(fmt::format("/{}", frame->name)) || has_secret_name(frame->name)
                   : is_answer && secret_requests_.erase(frame->id) > 0;
    const std::string body = body_text(frame->body, shape, is_secret, message);
    if (frame->kind == wire::Kind::request && is_secret) secret_requests_.insert(frame->id);
    if (frame->kind == wire::Kind::open && is_secret) secret_streams_.insert(frame->id);
    message.text = frames_.text(*frame, body);
    message.exchange = is_request || is_answer ? frame->id : 0;
    message.needs_reply = frame->kind == wire::Kind::request;
    message.is_error = frame->kind == wire::Kind::error;
    return true;
  }

  // Shows the messages that this frame completes.
  bool describe_data(const wire::Frame& frame, wire::Shape shape, Side& side, Message& message) {
    std::string& part = side.parts[frame.id];
    std::string_view unread = part.append(frame.body);
    bool is_secret = secret_streams_.contains(frame.id);
    std::string bodies;
    while (unread.size() >= wire::length_bytes) {
      const std::size_t size = wire::big_endian(unread.substr(0, wire::length_bytes));
      if (size > message_bytes_max) return false;
      if (size > unread.size() - wire::length_bytes) break;
      Message one;
      bodies.append(bodies.empty() ? "" : ", ")
          .append(body_text(unread.substr(wire::length_bytes, size), shape, is_secret, one));
      message.content.append(one.content).append("\n");
      message.is_binary = message.is_binary || one.is_binary;
      unread.remove_prefix(wire::length_bytes + size);
    }
    if (is_secret) secret_streams_.insert(frame.id);
    message.text = frames_.text(frame, unread.size() == part.size() ? "(a part)" : bodies);
    part.erase(0, part.size() - unread.size());
    if (part.empty()) side.parts.erase(frame.id);
    return true;
  }

  // Strings after one that names a secret are masked too.
  static std::string body_text(std::string_view bytes, wire::Shape shape, bool& is_secret,
                               Message& message) {
    if (bytes.empty()) return {};
    const auto strings = [&](std::string_view each) {
      message.content.append(each).append("\n");
      message.is_binary = message.is_binary || !is_text(each);
      if (std::exchange(is_secret, is_secret || is_secret_key(each))) return std::string(mask);
      return is_text(each) ? fmt::format("\"{}\"", masked(each)) : size_text(each.size());
    };
    const auto field_begins = [&](std::string_view name) { is_secret |= is_secret_key(name); };
    if (std::optional<std::string> text = wire::cbor_text(bytes, strings, shape, field_begins)) {
      // For the numbers.
      message.content += wire::cbor_text(bytes, [](std::string_view) { return ""; }).value_or("");
      return *std::move(text);
    }
    HttpParts parts;
    GrpcBody other;  // shows Protocol Buffers, text, or the size
    other.add_message(bytes, false, parts);
    message.content = std::move(parts.content);
    message.is_binary = other.has_binary();
    if (std::exchange(is_secret, is_secret || other.names_secret())) return std::string(mask);
    return parts.body.substr(1);
  }

  std::array<Side, 2> sides_;  // by role
  wire::FrameTexts frames_;
  std::set<std::uint64_t> secret_requests_;
  std::set<std::uint64_t> secret_streams_;
};

}  // namespace

Match begins_rpc(std::string_view bytes) {
  if (!wire::can_begin_hello(bytes)) return Match::no;
  return bytes.size() < wire::length_bytes + wire::protocol_name.size() ? Match::needs_more
                                                                        : Match::yes;
}

bool is_rpc_upkeep(std::string_view text) {
  if (text.contains(" | ")) return false;
  const std::string_view without_number = text.substr(0, text.find_last_not_of("0123456789") + 1);
  return text == "heartbeat" || without_number == "hello, piccolo-rpc " ||
         (text.starts_with('#') && without_number.ends_with(" credit "));
}

std::unique_ptr<Decoder> make_rpc_decoder() { return std::make_unique<RpcDecoder>(); }

}  // namespace piccolo::sim::traffic
