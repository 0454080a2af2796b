// The decoder of HTTP/2 and gRPC.

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "traffic_turns.hpp"

namespace piccolo::sim::traffic::http2_test {
namespace {

using namespace std::string_literals;
using Headers = std::vector<std::pair<std::string, std::string>>;

constexpr std::size_t ends = 0x1;
constexpr std::size_t ends_block = 0x4;
const std::string preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

std::string frame_of(std::size_t type, std::size_t flags, std::size_t stream,
                     const std::string& payload = "") {
  return big_endian(payload.size(), 3) + big_endian(type, 1) + big_endian(flags, 1) +
         big_endian(stream) + payload;
}
const std::string settings = frame_of(4, 0, 0);

// Each field also enters the dynamic table.
std::string block(const Headers& fields) {
  std::string bytes;
  for (const auto& [name, value] : fields) {
    bytes.append("@").append(big_endian(name.size(), 1)).append(name);
    bytes.append(big_endian(value.size(), 1)).append(value);
  }
  return bytes;
}
std::string headers(std::size_t stream, const Headers& fields, std::size_t flags = 0) {
  return frame_of(1, flags | ends_block, stream, block(fields));
}
std::string data(std::size_t stream, const std::string& bytes, std::size_t flags = 0) {
  return frame_of(0, flags, stream, bytes);
}
std::string reset(std::size_t stream, std::size_t code) {
  return frame_of(3, 0, stream, big_endian(code));
}
std::string get(std::size_t stream, const std::string& path) {
  return headers(stream, {{":method", "GET"}, {":path", path}}, ends);
}
std::string status(std::size_t stream, const std::string& code, std::size_t flags = 0) {
  return headers(stream, {{":status", code}}, flags);
}

std::string field(std::size_t tag, const std::string& bytes) {
  return big_endian(tag * 8 + 2, 1) + big_endian(bytes.size(), 1) + bytes;
}
std::string framed(const std::string& bytes) { return '\0' + big_endian(bytes.size()) + bytes; }
std::string call_head(std::size_t stream, const std::string& path) {
  return headers(stream,
                 {{":method", "POST"}, {":path", path}, {"content-type", "application/grpc"}});
}
std::string call(std::size_t stream, const std::string& path, const std::string& message = "") {
  return call_head(stream, path) + data(stream, framed(message), ends);
}
std::string reply_head(std::size_t stream) {
  return headers(stream, {{":status", "200"}, {"content-type", "application/grpc+proto"}});
}
std::string trailers(std::size_t stream, const std::string& code, const std::string& text = "") {
  return headers(stream, {{"grpc-status", code}, {"grpc-message", text}}, ends);
}
std::string reply(std::size_t stream, const std::string& message) {
  return reply_head(stream) + data(stream, framed(message)) + trailers(stream, "0");
}

// The second request has padding, a priority and a CONTINUATION, and refers to the table.
const Turns plain_turns{
    preface + settings + headers(1, {{":method", "PUT"}, {":path", "/a"}, {"x-id", "7"}}) +
        data(1, "hel") + data(1, "\2lo..", ends | 0x8U) +
        frame_of(1, ends | 0x28U, 3, "\1prior\x82\xbf.") + frame_of(9, ends_block, 3, "\xbe"),
    settings + status(3, "100") + status(3, "404") + data(3, "none", ends) +
        status(1, "204", ends)};

const Turns grpc_turns{
    preface + call(1, "/shop.Pay/Charge",
                   field(1, "order-7") + "\x10\xac\x02" + field(3, field(1, "0123456789")) +
                       field(4, "\xff") + "\x29\0\0\0\0\0\0\xf8\x3f"s),
    reply(1, "\x08\x01"), call(3, "/shop.Pay/Refund"),
    reply_head(3) + trailers(3, "5", "no%20such%20order%")};

TEST_CASE("HTTP/2 is shown as requests and replies") {
  CHECK(texts_of(plain_turns) == Texts{"HTTP/2", "SETTINGS", "PUT /a [x-id: 7] hello",
                                       "GET /a [x-id: 7]", "SETTINGS", "100", "404 none", "204"});
  CHECK(decoded(plain_turns).outcomes == Texts{"ok", "refused"});
  CHECK(texts_of({"", settings, preface + get(1, "/a")}).back() == "GET /a");
  CHECK(texts_of({preface + get(1, "/a"), frame_of(5, ends_block, 1, big_endian(2) + "\x82\x84") +
                                              status(2, "200", ends)}) ==
        Texts{"HTTP/2", "GET /a", "push GET /", "200"});
}

TEST_CASE("an upgrade to HTTP/2 is answered on stream 1") {
  Turns turns{"GET /a HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
              "GET /b HTTP/1.1\r\nUpgrade: h2c\r\n\r\n",
              "HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n" + settings,
              preface + get(3, "/c")};
  CHECK(decoded(turns).outcomes == Texts{"ok", "open", "open"});
  turns.push_back(status(1, "503", ends) + status(3, "200", ends));
  CHECK(decoded(turns).outcomes == Texts{"ok", "error", "ok"});
}

TEST_CASE("gRPC is shown as calls with their fields and statuses") {
  CHECK(
      texts_of(grpc_turns) ==
      Texts{
          "HTTP/2",
          R"(gRPC /shop.Pay/Charge {1: "order-7", 2: 300, 3: {1: "0123456789"}, 4: <1 bytes>, 5: 1.5})",
          "gRPC OK {1: 1}", "gRPC /shop.Pay/Refund {}", "gRPC NOT_FOUND (no such order%)"});
  CHECK(decoded(grpc_turns).messages[1].content.contains("\norder-7\n300\n0123456789\n"));
  CHECK(texts_of({preface + call_head(1, "/a") + data(1, "\1\0\0\0\2zz"s)}).back() ==
        "gRPC /a <2 compressed bytes>");
}

TEST_CASE("the messages of HTTP/2 do not depend on the writes") {
  rc::prop("any sizes", [] {
    const std::vector<std::size_t> sizes = some_sizes();
    RC_ASSERT(texts_of(plain_turns, sizes) == texts_of(plain_turns));
    RC_ASSERT(texts_of(grpc_turns, sizes) == texts_of(grpc_turns));
  });
}

TEST_CASE("each stream gets its own outcome, however the frames are interleaved") {
  const std::string message = framed(field(1, "value"));
  const std::vector<std::pair<Texts, std::string>> replies{
      {{reply_head(1), data(1, message.substr(0, 7)), data(1, message.substr(7)), trailers(1, "0"),
        reset(1, 0)},
       "ok"},
      {{reply_head(3), data(3, framed(""))}, "open"},
      {{reply_head(5), trailers(5, "6")}, "refused"},
      {{reply_head(7), data(7, framed("")), trailers(7, "14")}, "error"},
      {{reply_head(9), reset(9, 2)}, "error"},
      {{reset(11, 7)}, "error"},
      {{reply_head(13), data(13, framed(""), ends)}, "error"},
      {{status(15, "429", ends)}, "error"}};
  rc::prop("any order", [&] {
    Turns turns{preface, ""};
    Texts outcomes;
    std::vector<std::size_t> order;
    for (std::size_t index = 0; index < replies.size(); ++index) {
      turns[0] += call_head(2 * index + 1, "/a");
      outcomes.push_back(replies[index].second);
      order.insert(order.end(), replies[index].first.size(), index);
    }
    std::vector<std::size_t> next(replies.size());
    while (!order.empty()) {
      std::swap(order.back(),
                order[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, order.size()))]);
      turns[1] += replies[order.back()].first[next[order.back()]++] + frame_of(6, 0, 0, "12345678");
      order.pop_back();
    }
    turns.push_back(data(5, framed(""), ends));  // after its reply
    const Decoded all = decoded(turns, some_sizes());
    RC_ASSERT(all.outcomes == outcomes);
    RC_ASSERT(std::ranges::any_of(all.messages, [](const Message& each) {
      return each.exchange == 1 && each.text == "gRPC OK {1: \"value\"}";
    }));
  });
}

TEST_CASE("a stream that its client resets can still get its reply") {
  const Turns turns{preface + call(1, "/a") + reset(1, 8), reply(1, "")};
  const Decoded all = decoded(turns);
  REQUIRE(all.messages.size() == 4);
  CHECK(all.messages[2].text == "RST_STREAM CANCEL gRPC /a");
  CHECK(all.messages[2].is_error);
  CHECK(all.outcomes == Texts{"ok"});
}

TEST_CASE("a message of gRPC that is too long to keep is shown as its size") {
  const std::string half(message_bytes_max / 2, '\0');
  const Turns turns{preface + call_head(1, "/a") + data(1, '\0' + big_endian(3 * half.size())) +
                        data(1, half) + data(1, half) + data(1, half),
                    "", data(1, framed("\x08\x07"), ends)};
  const Decoded all = decoded(turns);
  CHECK(all.shown.contains("gRPC /a <25165824 bytes>"));
  CHECK(all.messages.back().text == "gRPC /a ... {1: 7}");
  CHECK(all.messages.back().content.size() < 1000);
}

TEST_CASE("HTTP/2 is not shown after headers that cannot be decoded") {
  CHECK(texts_of({preface + frame_of(1, ends_block, 1, "\xc0") + get(3, "/a")}) ==
        Texts{"HTTP/2", ""});
}

std::vector<Turns> turns_with_secrets() {
  const std::string secret = field(1, "ZQ");
  return {{preface + headers(1, {{":path", "/seen?token=ZQ"}, {"authorization", "ZQ"}}) +
           data(1, "{\"pass") + get(3, "/") + data(1, "word\":\"Z") + data(1, "Q ZQ\"}")},
          {preface + get(1, "/kv/api_token") + get(3, "/a"),
           status(1, "200") + status(3, "200") + data(3, "seen") + data(1, "ZQ")},
          {"GET /seen/secret HTTP/1.1\r\n\r\n",
           "HTTP/1.1 101 \r\nUpgrade: h2c\r\n\r\n" + status(1, "200") + data(1, "ZQ")},
          {preface + call(1, "/seen.Users/Login", secret), reply(1, secret)},
          {preface + call(1, "/seen.Users/SetPassword", secret),
           reply_head(1) + trailers(1, "3", "ZQ is short")},
          {preface + call(1, "/seen.KV/Put", field(1, "api_token") + field(2, "ZQ"))},
          {preface + call(1, "/seen.KV/Get", field(1, "/app/api_token")), reply(1, secret)},
          {preface + call(1, "/seen.A/B", field(1, field(2, "postgres://u:ZQ@db")))}};
}

TEST_CASE("secrets in HTTP/2 are masked, wherever the writes are split") {
  check_secrets_are_masked(turns_with_secrets());
}

TEST_CASE("damaged traffic of HTTP/2 gives printable lines") {
  std::vector<Turns> all = turns_with_secrets();
  all.insert(all.end(), {plain_turns, grpc_turns});
  check_damage_is_printable(all);
}

}  // namespace
}  // namespace piccolo::sim::traffic::http2_test
