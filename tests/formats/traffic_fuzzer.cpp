// For libFuzzer: any bytes on a connection, through the decoders and the masks.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/words.hpp"

// The first byte chooses how the connection begins. Then \xfe begins a write of the client, and
// \xfd one of the server. NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace piccolo;
  using namespace piccolo::sim::traffic;
  using namespace std::string_view_literals;
  constexpr std::array starts{""sv, "POST / HTTP/1.1\r\n"sv, "GET / HTTP/1.1\r\n\r\n"sv,
                              "*1\r\n$"sv, "\0\0\0\x09\0\3\0\0\0"sv};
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
  write(Role::client, starts[data[0] % starts.size()]);
  Role from = Role::client;
  for (std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1);;) {
    const std::size_t end = rest.find_first_of("\xfd\xfe");
    write(from, rest.substr(0, end));
    if (end == std::string_view::npos) return 0;
    from = rest[end] == '\xfe' ? Role::client : Role::server;
    rest.remove_prefix(end + 1);
  }
}
