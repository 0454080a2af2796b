#pragma once

// The texts of messages: those of the world (`Simulation::describe_messages`), and on other ports
// those of the decoders (sim/src/trace/traffic). Each message is described once, when it is
// written; packets and reads then find the text by their position.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/net_sim/packet_tap.hpp"
#include "piccolo/sim/detail/decoded_message.hpp"
#include "piccolo/sim/run_observer.hpp"

namespace piccolo::sim::traffic {
class Decoder;
}

namespace piccolo::detail {

// All functions return one printable line, which is empty if the bytes have no text.
class MessageTexts {
 public:
  MessageTexts() = default;
  explicit MessageTexts(std::vector<MessageDescriber> describers, bool decodes = false)
      : describers_(std::move(describers)), decodes_(decodes) {}

  // The calls of `Observer`.
  void write_shortened(std::span<const std::byte> offered) noexcept { offered_ = offered; }
  std::string wrote(const StreamEnd& end, std::span<const std::byte> bytes);
  std::string read(const StreamEnd& end, std::size_t bytes);
  std::string datagram_sent(const Endpoint& from, const Endpoint& to,
                            std::span<const std::byte> bytes);
  std::string datagram(const Endpoint& to, std::span<const std::byte> bytes) const;

  // The packet must have its payload.
  std::string packet(const PacketView& packet) const;

  // Those of the last call of `wrote` or `datagram_sent`.
  const std::vector<DecodedMessage>& last_messages() const noexcept { return last_messages_; }

 private:
  struct Described {
    std::uint64_t begin = 0;  // offsets in the stream
    std::uint64_t end = 0;
    std::string text;
    bool is_complete = true;
  };
  struct Direction {
    std::vector<Described> messages;  // in order
    std::uint64_t written = 0;
    std::uint64_t read = 0;
    std::string rest;  // of the last message; the kernel has not taken it yet
    std::size_t rest_taken = 0;
  };

  std::string describe(std::span<const std::byte> bytes, std::uint16_t port,
                       std::uint16_t other_port) const;
  bool is_described(std::uint16_t port, std::uint16_t other_port) const;
  void describe_write(Direction& direction, std::uint16_t port, std::span<const std::byte> bytes,
                      std::span<const std::byte> offered);
  void decode_write(Direction& direction, const StreamEnd& end, std::span<const std::byte> bytes);
  static std::string between(const Direction& direction, std::uint64_t begin, std::uint64_t end);

  std::vector<MessageDescriber> describers_;
  bool decodes_ = false;
  std::vector<DecodedMessage> last_messages_;
  std::map<ConnectionId, std::shared_ptr<sim::traffic::Decoder>> decoders_;
  std::span<const std::byte> offered_;                             // until the next `wrote`
  std::map<std::pair<ConnectionId, Role>, Direction> directions_;  // by the receiving end
  std::map<std::uint64_t, std::string> datagrams_;                 // by port and content
};

}  // namespace piccolo::detail
