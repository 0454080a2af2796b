// The decoder of WebSocket.

#include "traffic_turns.hpp"

namespace piccolo::sim::traffic::websocket_test {
namespace {

using namespace std::string_literals;

std::string frame(char flags, std::string payload, const std::string& key = {}) {
  const std::size_t size = payload.size();
  std::string length = big_endian(size, 1);
  if (size > 125)
    length = size < 65'536 ? '\x7e' + big_endian(size, 2) : '\x7f' + big_endian(size, 8);
  if (!key.empty()) length[0] |= '\x80';
  for (std::size_t at = 0; !key.empty() && at < size; ++at)
    payload[at] = static_cast<char>(payload[at] ^ key[at % 4]);
  return flags + length + key + payload;
}

Turns upgraded(const std::string& of_client, const std::string& of_server = {}) {
  return {"GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 101 \r\nUpgrade: WebSocket\r\n\r\n", of_client,
          of_server};
}

// The compressed messages are from zlib, and the second refers to the first.
Turns conversation() {
  return upgraded(
      frame('\x01', "pub", "k\x91zy") + frame('\x89', "") + frame('\x80', "lish", "1234") +
          frame('\x82', "\1\2"),
      frame(
          '\xc1',
          "\xca\x2f\x4a\x49\x2d\x52\x30\xb1\x30\x32\x34\x56\xc8\x2c\x56\x28\x48\xcc\x4c\x01\x00"s) +
          frame('\xc1', "\xca\xc7\x14\x02\x00"s) +
          frame('\x88',
                "\x03\xe9"
                "bye"));
}

TEST_CASE("WebSocket: messages are unmasked, joined and inflated, however the writes are split") {
  for (const std::size_t size : {1U, 7U, 1000U}) {
    const Texts all = texts_of(conversation(), {size});
    CHECK(Texts(all.begin() + 2, all.end()) == Texts{"(ping)", "publish", "<2 bytes>",
                                                     "order 48213 is paid", "order 48213 is paid",
                                                     "(close 1001 bye)"});
  }
}

TEST_CASE("WebSocket: the content of any message is its payload") {
  rc::prop("any bytes, key and size", [] {
    const std::string first = *rc::gen::arbitrary<std::string>();
    const std::string second(*rc::gen::element<std::size_t>(0, 125, 126, 65'535, 65'536), 'x');
    const std::string key = big_endian(*rc::gen::arbitrary<std::uint32_t>());
    const Turns turns = upgraded(frame('\x02', first, key) + frame('\x80', second, key));
    RC_ASSERT(decoded(turns, some_sizes()).messages.back().content == first + second);
  });
}

TEST_CASE("WebSocket: secrets are masked, and damage is printable") {
  check_secrets_are_masked(
      {upgraded(frame('\x01', "seen {\"pass", "abcd") + frame('\x80', "word\": \"ZQ\"}", "abcd")),
       upgraded(frame('\x81', "seen password=") + frame('\x81', "ZQ")),
       upgraded(frame('\x81', "seen get api_token"), frame('\x81', "ZQ"))});
  check_damage_is_printable({conversation()});
  CHECK(texts_of(upgraded("\x81\x7f" + std::string(8, '\xff') + "text")).back().empty());
}

}  // namespace
}  // namespace piccolo::sim::traffic::websocket_test
