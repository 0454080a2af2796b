// HTTP/1.0 and 1.1, parsed by Boost.Beast: `POST /orders [Idempotency-Key: 7] {"item": 3}`.

#include <algorithm>
#include <deque>
#include <limits>
#include <optional>
#include <utility>

#include "trace/traffic/boost_beast.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/http_parts.hpp"

namespace piccolo::sim::traffic {
namespace {

namespace http = boost::beast::http;
using BeastError = boost::beast::error_code;
using BeastText = boost::beast::string_view;

template <bool is_request>
class HttpParser final : public http::basic_parser<is_request> {
 public:
  HttpParser() {
    this->header_limit(header_bytes_max);
    this->body_limit(std::numeric_limits<std::uint64_t>::max());
  }

  HttpParts parts;

 private:
  void on_request_impl(http::verb /*verb*/, BeastText method, BeastText target, int /*version*/,
                       BeastError& /*error*/) override {
    parts.set_request(method, target);
  }
  void on_response_impl(int status, BeastText reason, int /*version*/,
                        BeastError& /*error*/) override {
    parts.set_status(status, reason);
  }
  void on_field_impl(http::field /*field*/, BeastText name, BeastText value,
                     BeastError& /*error*/) override {
    parts.add_header(name, value);
  }
#if BOOST_VERSION >= 109000  // earlier versions pass trailers to the function above
  void on_trailer_field_impl(http::field field, BeastText name, BeastText value,
                             BeastError& error) override {
    on_field_impl(field, name, value, error);
  }
#endif
  std::size_t on_body_impl(BeastText bytes, BeastError& /*error*/) override {
    return parts.add_body(bytes);
  }
  std::size_t on_chunk_body_impl(std::uint64_t /*rest*/, BeastText bytes,
                                 BeastError& /*error*/) override {
    return parts.add_body(bytes);
  }
  void on_header_impl(BeastError& /*error*/) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>& /*length*/,
                         BeastError& /*error*/) override {}
  void on_chunk_header_impl(std::uint64_t /*size*/, BeastText /*extensions*/,
                            BeastError& /*error*/) override {}
  void on_finish_impl(BeastError& /*error*/) override {}
};

template <bool is_request>
struct HttpSide {
  std::optional<HttpParser<is_request>> parser;  // of the current message
  std::string unparsed;
  std::uint64_t begin = 0;  // of the current message, or of its current part
  std::size_t known = 0;    // of its content
  std::uint64_t finished = 0;
  std::shared_ptr<Decoder> fallback;  // after an upgrade or an error

  // Parses up to the end of a message, and removes those bytes from `rest`. False after an error.
  bool parse(std::string_view& rest) {
    while (!rest.empty() && !parser->is_done()) {
      // A header is parsed at once, so that the fallback gets all of it after an error.
      if (!parser->is_header_done() && !rest.contains("\r\n\r\n")) break;
      BeastError error;
      const std::size_t used =
          parser->put(boost::asio::const_buffer(rest.data(), rest.size()), error);
      rest.remove_prefix(used);
      if (error && error != http::error::need_more) return false;
      if (error || used == 0) break;
    }
    return parser->is_done() || (rest.size() <= header_bytes_max &&
                                 (parser->is_header_done() || !rest.contains("\n\n")));
  }

  void begin_next_part(std::uint64_t at) {
    if (parser->parts.begin_next_part()) begin = at;
    known = parser->parts.content.size();
  }
};

class HttpDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    if (write.from == Role::client) return decode_side(requests_, write, messages);
    decode_side(replies_, write, messages);
  }

 private:
  struct Awaited {
    bool is_head = false;
    bool is_secret = false;
  };

  template <bool is_request>
  void decode_side(HttpSide<is_request>& side, const Write& write, std::vector<Message>& messages) {
    const std::string bytes = std::exchange(side.unparsed, {}).append(write.bytes);
    std::string_view rest = bytes;
    while (!rest.empty() && side.fallback == nullptr) {
      if (!side.parser) {
        rest.remove_prefix(std::min(rest.find_first_not_of("\r\n"), rest.size()));
        if (rest.empty()) return;
        side.parser.emplace();
        side.begin = write.end() - rest.size();
        side.known = 0;
      }
      if (!is_request && !side.parser->got_some()) {
        side.parser->skip(!awaited_.empty() && awaited_.front().is_head);
        side.parser->parts.is_body_secret = !awaited_.empty() && awaited_.front().is_secret;
      }
      const std::string_view before = rest;
      const bool had_header = side.parser->is_header_done();
      if (!side.parse(rest)) {
        // Inside a body, the name before a secret may have been consumed.
        const bool may_show_secret =
            had_header || (!is_request && std::ranges::any_of(awaited_, &Awaited::is_secret));
        side.fallback = may_show_secret ? make_binary_decoder() : make_text_decoder();
        rest = before;
        break;
      }
      const bool is_done = side.parser->is_done();
      if (side.parser->is_header_done()) {
        if (is_request) await_reply(side.parser->parts, had_header);
        messages.push_back(message_of(side, write.end() - (is_done ? rest.size() : 0)));
      }
      if (!is_done) {
        if (side.parser->is_header_done()) side.begin_next_part(write.end());
        side.unparsed = rest;
        return;
      }
      finish(side);
    }
    if (!rest.empty())
      side.fallback->decode({write.from, write.end() - rest.size(), rest}, messages);
  }

  void await_reply(const HttpParts& request, bool had_header) {
    if (!had_header) awaited_.push_back({.is_head = request.method == "HEAD"});
    // It is empty if the reply came before the end of the request.
    if (!awaited_.empty()) awaited_.back().is_secret = request.has_secret_reply();
  }

  template <bool is_request>
  static Message message_of(const HttpSide<is_request>& side, std::uint64_t end) {
    const HttpParts& parts = side.parser->parts;
    return {.begin = side.begin,
            .end = end,
            .is_complete = side.parser->is_done() || side.parser->need_eof(),
            .text = parts.text(),
            .content = parts.content,
            .known = side.known,
            .is_binary = parts.binary_bytes > 0,
            .subject = parts.subject,
            .exchange = parts.is_interim() ? 0 : side.finished + 1,
            .needs_reply = is_request,
            .is_error = parts.status >= 400,
            .is_client_error = parts.is_client_error()};
  }

  template <bool is_request>
  void finish(HttpSide<is_request>& side) {
    const HttpParts parts = std::move(side.parser->parts);
    side.parser.reset();
    if (parts.switches_to_http2()) {
      requests_.fallback = replies_.fallback =
          make_upgraded_http2_decoder(side.finished + 1, parts.is_body_secret);
    }
    if (parts.is_interim()) return;
    ++side.finished;
    if (is_request) return;
    if (parts.status == 101) {
      requests_.fallback = replies_.fallback = parts.upgrade == "websocket"
                                                   ? make_websocket_decoder(parts.is_body_secret)
                                                   : make_text_decoder();
    }
    if (!awaited_.empty()) awaited_.pop_front();
  }

  HttpSide<true> requests_;
  HttpSide<false> replies_;
  std::deque<Awaited> awaited_;  // the requests without a reply
};

}  // namespace

Match begins_http(std::string_view bytes) {
  if (const std::size_t end = bytes.find('\n'); end != std::string_view::npos) {
    const std::string_view line = bytes.substr(0, end);
    return line.ends_with(" HTTP/1.1\r") || line.ends_with(" HTTP/1.0\r") ? Match::yes : Match::no;
  }
  for (const std::string_view start :
       {"GET /", "POST /", "PUT /", "DELETE /", "PATCH /", "HEAD /", "OPTIONS "}) {
    if (start.starts_with(bytes) || bytes.starts_with(start)) return Match::needs_more;
  }
  return Match::no;
}

std::unique_ptr<Decoder> make_http_decoder() { return std::make_unique<HttpDecoder>(); }

}  // namespace piccolo::sim::traffic
