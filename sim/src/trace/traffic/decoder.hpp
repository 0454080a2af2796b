#pragma once

// Turns the bytes of a connection into messages. To add a protocol: docs/internals/extending.md.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/observer.hpp"
#include "piccolo/sim/detail/decoded_message.hpp"

namespace piccolo::sim::traffic {

using Message = piccolo::detail::DecodedMessage;

// No decoder keeps more bytes of one message. A longer one is shown as its size.
inline constexpr std::size_t message_bytes_max = std::size_t{16} << 20U;

// Of a message that comes in parts, each repeats so much `content`, so that no value is cut in two.
inline constexpr std::size_t overlap_bytes = 256;

struct Write {
  Role from = Role::client;
  std::uint64_t offset = 0;  // of `bytes` in this direction
  std::string_view bytes;

  std::uint64_t end() const noexcept { return offset + bytes.size(); }
  std::size_t side() const noexcept { return static_cast<std::size_t>(from); }
};

// Of both directions of one connection.
class Decoder {
 public:
  Decoder() = default;
  Decoder(const Decoder&) = delete;
  Decoder& operator=(const Decoder&) = delete;
  virtual ~Decoder() = default;

  // Appends the messages that this write completes or extends, in order. It accepts any bytes, and
  // shows no secret, wherever the writes are split.
  virtual void decode(const Write& write, std::vector<Message>& messages) = 0;
};

// Whether the first bytes of a client, or of a server that may speak first, begin a protocol.
enum class Match : std::uint8_t { no, yes, needs_more };

Match begins_http(std::string_view bytes);
Match begins_resp(std::string_view bytes);
Match begins_postgres(std::string_view bytes);
Match begins_http2(std::string_view bytes);
Match begins_http2_server(std::string_view bytes);
Match begins_mysql_server(std::string_view bytes);
Match begins_rpc(std::string_view bytes);
// Whether this text of a write shows only a hello, a heartbeat or a credit of piccolo::rpc.
bool is_rpc_upkeep(std::string_view text);
std::unique_ptr<Decoder> make_http_decoder();
std::unique_ptr<Decoder> make_resp_decoder();
std::unique_ptr<Decoder> make_postgres_decoder();
std::unique_ptr<Decoder> make_mysql_decoder();
std::unique_ptr<Decoder> make_rpc_decoder();
std::unique_ptr<Decoder> make_http2_decoder();
// After `Upgrade: h2c`. Stream 1 has the reply to that request, which was in this exchange.
std::unique_ptr<Decoder> make_upgraded_http2_decoder(std::uint64_t exchange, bool is_reply_secret);

// After `Upgrade: websocket`.
std::unique_ptr<Decoder> make_websocket_decoder(bool is_reply_secret);
// Each write is a message. Its text is shown until its direction has had a byte that is not text.
std::unique_ptr<Decoder> make_text_decoder();
// The same without any text.
std::unique_ptr<Decoder> make_binary_decoder();

// Chooses one of the above by the first bytes, whatever the port.
std::unique_ptr<Decoder> make_decoder();

}  // namespace piccolo::sim::traffic
