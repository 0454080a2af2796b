// HTTP/1.0 and 1.1, parsed by Boost.Beast: `POST /orders [Idempotency-Key: 7] {"item": 3}`.

#include <algorithm>
#include <array>
#include <deque>
#include <limits>
#include <optional>
#include <utility>

#include "trace/traffic/boost_beast.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

namespace http = boost::beast::http;
using BeastError = boost::beast::error_code;
using BeastText = boost::beast::string_view;

constexpr std::uint32_t header_bytes_max = 65'536;

// Nearly every message has these, so they would hide the others.
bool is_routine(std::string_view name) {
  constexpr std::array<std::string_view, 16> routine{"accept",
                                                     "accept-encoding",
                                                     "accept-language",
                                                     "connection",
                                                     "content-length",
                                                     "content-type",
                                                     "date",
                                                     "host",
                                                     "keep-alive",
                                                     "last-modified",
                                                     "sec-fetch-mode",
                                                     "server",
                                                     "transfer-encoding",
                                                     "user-agent",
                                                     "vary",
                                                     "x-powered-by"};
  return std::ranges::count(routine, name) > 0;
}

// What has been parsed of one message.
struct HttpParts {
  std::string method;
  int status = 0;
  std::string start;    // "GET /a" or "200 OK"; this and the next two are masked
  std::string headers;  // as shown
  std::string body;
  std::size_t binary_bytes = 0;  // of the body
  MaskedPieces pieces;
  std::string content;
  std::string subject;

  void add_header(std::string_view name, std::string_view value) {
    const std::string lower = lower_case(name);
    // Their numbers would be taken for values.
    if (lower != "content-length" && lower != "date")
      content.append(name).append(": ").append(value).append("\n");
    if (is_routine(lower)) return;
    headers.append(headers.empty() ? "" : ", ").append(name).append(": ");
    headers += is_secret_name(name) ? std::string(mask) : masked(value);
  }

  std::size_t add_body(std::string_view bytes) {
    content += bytes;
    if (const auto text = pieces.add(bytes)) {
      body += *text;
    } else {
      binary_bytes += bytes.size();
    }
    return bytes.size();
  }

  std::string text() const {
    std::string all = start;
    if (!headers.empty()) all += " [" + headers + "]";
    if (const std::string line = on_one_line(body); !line.empty()) all += " " + line;
    return binary_bytes == 0 ? all : all + " " + size_text(binary_bytes);
  }
};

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
    parts.method = std::string_view(method);
    parts.subject = parts.method + " " + std::string(std::string_view(target));
    parts.start = masked(parts.subject);
    parts.content = parts.subject + "\n";
  }
  void on_response_impl(int status, BeastText reason, int /*version*/,
                        BeastError& /*error*/) override {
    parts.status = status;
    parts.content =
        on_one_line(std::to_string(status) + " " + std::string(std::string_view(reason)));
    parts.start = masked(parts.content);
    parts.content += '\n';
  }
  void on_field_impl(http::field /*field*/, BeastText name, BeastText value,
                     BeastError& /*error*/) override {
    parts.add_header(name, value);
  }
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
  std::unique_ptr<Decoder> fallback;  // after an upgrade or an error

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

  // A long body continues in a message of its own, so that each event of a stream can be seen.
  void begin_next_part(std::uint64_t at) {
    constexpr std::size_t part_bytes = 200;
    HttpParts& parts = parser->parts;
    if (parts.body.size() + parts.binary_bytes >= part_bytes) {
      if (!parts.start.ends_with(" ...")) parts.start += " ...";
      parts.headers = parts.body = {};
      parts.binary_bytes = 0;
      parts.content.erase(0, parts.content.size() - std::min(parts.content.size(), overlap_bytes));
      begin = at;
    }
    known = parts.content.size();
  }
};

class HttpDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    if (write.from == Role::client) return decode_side(requests_, write, messages);
    decode_side(replies_, write, messages);
  }

 private:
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
      if (!is_request && !side.parser->got_some()) side.parser->skip(is_asked_for("HEAD"));
      const std::string_view before = rest;
      const bool had_header = side.parser->is_header_done();
      if (!side.parse(rest)) {
        // Inside a body, the name before a secret may have been consumed.
        side.fallback = had_header ? make_binary_decoder() : make_text_decoder();
        rest = before;
        break;
      }
      const bool is_done = side.parser->is_done();
      if (side.parser->is_header_done()) {
        if (is_request && !had_header) methods_.push_back(side.parser->parts.method);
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

  bool is_asked_for(std::string_view method) const {
    return !methods_.empty() && methods_.front() == method;
  }
  static bool is_interim(int status) noexcept { return status / 100 == 1 && status != 101; }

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
            .exchange = is_interim(parts.status) ? 0 : side.finished + 1,
            .needs_reply = is_request,
            .is_error = parts.status >= 400,
            .is_client_error = parts.status / 100 == 4 && parts.status != 408 &&
                               parts.status != 425 && parts.status != 429};
  }

  template <bool is_request>
  void finish(HttpSide<is_request>& side) {
    const int status = side.parser->parts.status;
    side.parser.reset();
    if (is_interim(status)) return;
    ++side.finished;
    if (is_request) return;
    if (status == 101) {
      requests_.fallback = make_text_decoder();
      replies_.fallback = make_text_decoder();
    }
    if (!methods_.empty()) methods_.pop_front();
  }

  HttpSide<true> requests_;
  HttpSide<false> replies_;
  std::deque<std::string> methods_;  // of the requests without a reply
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
