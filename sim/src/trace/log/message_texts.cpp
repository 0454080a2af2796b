#include "piccolo/sim/detail/message_texts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>

#include "secrets/masking.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::detail {
namespace {

constexpr std::size_t characters_max = 200;
constexpr std::size_t decoded_bytes_max = 400;
constexpr std::ptrdiff_t messages_max = 4;  // named in one line

std::string_view as_text(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string call(const MessageDescriber& describer, std::string_view bytes) {
  try {
    return describer.text(bytes);
  } catch (const std::exception& error) {
    return fmt::format("[describe_messages threw for {} bytes: {}]", bytes.size(), error.what());
  } catch (...) {
    return fmt::format("[describe_messages threw for {} bytes]", bytes.size());
  }
}

std::uint64_t datagram_key(const Endpoint& to, std::span<const std::byte> bytes) {
  return mix(hash_bytes(bytes), to.port);
}

bool applies(const MessageDescriber& describer, std::uint16_t port, std::uint16_t other_port) {
  return describer.port == 0 || describer.port == port || describer.port == other_port;
}

// A value can be in the bytes, or only in the text, such as a number.
DecodedMessage described_message(std::uint64_t begin, std::span<const std::byte> bytes,
                                 const std::string& text) {
  return {.begin = begin,
          .end = begin + bytes.size(),
          .text = text,
          .content = fmt::format("{}\n{}", as_text(bytes), text),
          .is_binary = text.empty()};
}

}  // namespace

bool MessageTexts::is_described(std::uint16_t port, std::uint16_t other_port) const {
  return std::ranges::any_of(describers_, [=](const MessageDescriber& describer) {
    return applies(describer, port, other_port);
  });
}

std::string MessageTexts::describe(std::span<const std::byte> bytes, std::uint16_t port,
                                   std::uint16_t other_port) const {
  for (const MessageDescriber& describer : describers_) {
    if (!applies(describer, port, other_port)) continue;
    std::string text = call(describer, as_text(bytes));
    text.erase(text.find_last_not_of("\r\n") + 1);
    if (!text.empty()) return sim::cut_line(text, characters_max);
  }
  return {};
}

std::string MessageTexts::between(const Direction& direction, std::uint64_t begin,
                                  std::uint64_t end) {
  if (begin == end) return {};
  const auto first = std::ranges::upper_bound(direction.messages, begin, {}, &Described::end);
  const auto last = std::ranges::lower_bound(direction.messages, end, {}, &Described::begin);
  std::string text;
  for (auto message = first; message < last; ++message) {
    if (message - first == messages_max) return fmt::format("{} and {} more", text, last - message);
    if (message != first) text += " | ";
    if (message->end > end || !message->is_complete) {
      text += "part of ";
    } else if (message->begin < begin) {
      text += "rest of ";
    }
    text += message->text;
  }
  return text;
}

std::string MessageTexts::wrote(const StreamEnd& end, std::span<const std::byte> bytes) {
  const auto offered = offered_.empty() ? bytes : std::exchange(offered_, {});
  last_messages_.clear();
  const bool is_client = end.role == Role::client;
  const std::uint16_t port = is_client ? end.remote.port : end.local.port;
  const bool has_describer = is_described(port, port);
  if (bytes.empty() || (!has_describer && !decodes_)) return {};
  Direction& direction = directions_[{end.connection, is_client ? Role::server : Role::client}];
  if (has_describer) {
    describe_write(direction, port, bytes, offered);
  } else {
    decode_write(direction, end, bytes);
  }
  direction.written += bytes.size();
  return between(direction, direction.written - bytes.size(), direction.written);
}

void MessageTexts::describe_write(Direction& direction, std::uint16_t port,
                                  std::span<const std::byte> bytes,
                                  std::span<const std::byte> offered) {
  const std::uint64_t begin = direction.written;
  // A write that follows a short one repeats the rest, unless the program has given it up.
  const std::string_view rest = std::string_view(direction.rest).substr(direction.rest_taken);
  std::size_t repeated = std::min(rest.size(), offered.size());
  if (!as_text(bytes).starts_with(rest.substr(0, std::min(repeated, bytes.size())))) {
    repeated = 0;
    if (!direction.messages.empty()) {
      direction.messages.back().end = std::min(direction.messages.back().end, begin);
    }
  }
  if (repeated >= bytes.size()) {
    direction.rest_taken += bytes.size();
    return;
  }
  direction.rest = as_text(offered.subspan(bytes.size()));
  direction.rest_taken = 0;
  const auto whole = offered.subspan(repeated);
  const DecodedMessage& message = last_messages_.emplace_back(
      described_message(begin + repeated, whole, describe(whole, port, port)));
  if (!message.text.empty())
    direction.messages.push_back({message.begin, message.end, message.text});
}

void MessageTexts::decode_write(Direction& direction, const StreamEnd& end,
                                std::span<const std::byte> bytes) {
  std::shared_ptr<sim::traffic::Decoder>& decoder = decoders_[end.connection];
  if (decoder == nullptr) decoder = sim::traffic::make_decoder();
  decoder->decode({end.role, direction.written, as_text(bytes)}, last_messages_);
  for (const DecodedMessage& message : last_messages_) {
    std::vector<Described>& kept = direction.messages;
    while (!kept.empty() && kept.back().end > message.begin) kept.pop_back();
    if (message.text.empty()) continue;
    kept.push_back({message.begin, message.end,
                    sim::traffic::shortened(message.text, decoded_bytes_max), message.is_complete});
  }
}

std::string MessageTexts::read(const StreamEnd& end, std::size_t bytes) {
  const auto found = directions_.find({end.connection, end.role});
  if (found == directions_.end()) return {};
  Direction& direction = found->second;
  direction.read += bytes;
  return between(direction, direction.read - bytes, direction.read);
}

std::string MessageTexts::datagram_sent(const Endpoint& from, const Endpoint& to,
                                        std::span<const std::byte> bytes) {
  last_messages_.clear();
  std::string text;
  if (is_described(from.port, to.port)) {
    text = describe(bytes, from.port, to.port);
    last_messages_.push_back(described_message(0, bytes, text));
  } else if (decodes_ && !bytes.empty()) {
    sim::traffic::make_text_decoder()->decode({Role::client, 0, as_text(bytes)}, last_messages_);
    text = sim::traffic::shortened(last_messages_.front().text, decoded_bytes_max);
  }
  if (!text.empty()) datagrams_[datagram_key(to, bytes)] = text;
  return text;
}

std::string MessageTexts::datagram(const Endpoint& to, std::span<const std::byte> bytes) const {
  if (datagrams_.empty()) return {};
  const auto found = datagrams_.find(datagram_key(to, bytes));
  return found == datagrams_.end() ? std::string() : found->second;
}

std::string MessageTexts::packet(const PacketView& packet) const {
  if (packet.protocol == PacketProtocol::icmp) return {};
  if (packet.protocol == PacketProtocol::udp) return datagram(packet.destination, packet.payload);
  const auto found = directions_.find({packet.flow, packet.tcp.to});
  if (found == directions_.end()) return {};
  return between(found->second, packet.tcp.sequence, packet.tcp.sequence + packet.payload_bytes);
}

}  // namespace piccolo::detail
