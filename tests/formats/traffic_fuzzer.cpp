// For libFuzzer: any bytes on a connection, through the decoders and the masks.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/words.hpp"

namespace {

using namespace std::string_view_literals;

// What the client writes, then the server, then the client and the server again.
using Start = std::array<std::string_view, 4>;

constexpr auto http2_start = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"sv;
// HEADERS of stream 1 with the content type of gRPC. Those of the server have the status 200.
constexpr auto grpc_call =
    "\0\0\x13\1\4\0\0\0\1\x83\x5f\x10"
    "application/grpc"sv;
constexpr auto grpc_reply =
    "\0\0\x13\1\4\0\0\0\1\x88\x5f\x10"
    "application/grpc"sv;
// It offers all capabilities.
constexpr auto mysql_greeting =
    "\x22\0\0\0\x0a"
    "8\0"
    "1234salt5678\0\xfe\xff\0\2\0\xff\xff\0\0\0\0\0\0\0\xff\xff\xff\xff"sv;
// One with the fewest capabilities, and one without EOF and with attributes and MariaDB's types.
constexpr auto mysql_old_login = "\4\0\0\1\0\2\0\0"sv;
constexpr auto mysql_new_login =
    "\x20\0\0\1\0\2\0\x09"
    "size-charset-and-filler.\x08\0\0\0"sv;
constexpr auto mysql_ok = "\7\0\0\2\0\0\0\2\0\0\0"sv;

constexpr std::array<Start, 13> starts{
    {{},
     {"POST / HTTP/1.1\r\n"},
     {"GET / HTTP/1.1\r\n\r\n"},
     {"*1\r\n$"},
     {"\0\0\0\x09\0\3\0\0\0"sv},
     {"\0\0\0\x18piccolo-rpc\1\0\0\0\0\0\0\0\0\0\0\0\0"sv},
     {http2_start},
     {http2_start, "", grpc_call, grpc_reply},
     {"GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 101 \r\nUpgrade: h2c\r\n\r\n", http2_start},
     {"GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 101 \r\nUpgrade: websocket\r\n\r\n"},
     {"", mysql_greeting},
     {"", mysql_greeting, mysql_old_login, mysql_ok},
     {"", mysql_greeting, mysql_new_login, mysql_ok}}};

}  // namespace

// The first byte chooses how the connection begins. Then \xfe begins a write of the client, and
// \xfd one of the server; \xfc stands for the \xfe that MySQL needs.
// NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace piccolo;
  using namespace piccolo::sim::traffic;
  if (size == 0) return 0;
  const auto decoder = make_decoder();
  std::array<std::uint64_t, 2> written{};
  const auto write = [&](Role from, std::string_view bytes) {
    if (bytes.empty()) return;
    std::uint64_t& offset = written[static_cast<std::size_t>(from)];
    std::vector<Message> messages;
    decoder->decode({from, offset, bytes}, messages);
    offset += bytes.size();
    for (const Message& message : messages) {
      PICCOLO_ASSERT(message.begin < message.end && message.end <= offset, "outside of the bytes");
      PICCOLO_ASSERT(message.known <= message.content.size(), "outside of the content");
      PICCOLO_ASSERT(!has_control_characters(shortened(message.text, 40)), "not a line of text");
    }
  };
  const Start& start = starts[data[0] % starts.size()];
  for (std::size_t turn = 0; turn < start.size(); ++turn)
    write(turn % 2 == 0 ? Role::client : Role::server, start[turn]);
  Role from = Role::client;
  for (std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1);;) {
    const std::size_t end = rest.find_first_of("\xfd\xfe");
    std::string bytes(rest.substr(0, end));
    std::ranges::replace(bytes, '\xfc', '\xfe');
    write(from, bytes);
    if (end == std::string_view::npos) return 0;
    from = rest[end] == '\xfe' ? Role::client : Role::server;
    rest.remove_prefix(end + 1);
  }
}
