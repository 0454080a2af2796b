#pragma once

// Gives a conversation to the decoders, and checks what holds for all protocols.

#include <array>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "property.hpp"
#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {

using Texts = std::vector<std::string>;
// What the client writes, then the server, and so on.
using Turns = std::vector<std::string>;

struct Decoded {
  std::vector<Message> messages;  // without those that were replaced
  std::string shown;              // the texts of all
  Texts outcomes;                 // of the exchanges that need a reply, in order
};

// Follows the exchanges as one who judges requests does.
inline void note_outcome(Role from, const Message& message,
                         std::map<std::uint64_t, std::string>& all) {
  if (from == Role::client) {
    if (message.needs_reply) all[message.exchange] = "open";
    return;
  }
  const auto found = all.find(message.exchange);
  if (found == all.end() || found->second != "open" || !message.is_complete) return;
  found->second = message.is_client_error ? "refused" : message.is_error ? "error" : "ok";
}

// `sizes` are those of the writes, again and again; without any, a turn is one write.
inline Decoded decoded(const Turns& turns, const std::vector<std::size_t>& sizes = {}) {
  const auto decoder = make_decoder();
  Decoded all;
  std::array<std::uint64_t, 2> offsets{};
  std::size_t writes = 0;
  std::map<std::uint64_t, std::string> outcomes;
  for (std::size_t turn = 0; turn < turns.size(); ++turn) {
    const std::size_t first = all.messages.size();
    for (std::string_view rest = turns[turn]; !rest.empty();) {
      const Write write{
          turn % 2 == 0 ? Role::client : Role::server, offsets[turn % 2],
          rest.substr(0, sizes.empty() ? rest.size() : sizes[writes++ % sizes.size()])};
      rest.remove_prefix(write.bytes.size());
      offsets[turn % 2] = write.end();
      std::vector<Message> messages;
      decoder->decode(write, messages);
      for (Message& message : messages) {
        if (message.begin >= message.end || message.end > write.end() ||
            message.known > message.content.size())
          throw std::logic_error("a message is outside of its bytes");
        all.shown += message.text;
        note_outcome(write.from, message, outcomes);
        if (all.messages.size() > first && all.messages.back().begin == message.begin)
          all.messages.pop_back();
        all.messages.push_back(std::move(message));
      }
    }
  }
  for (const auto& [exchange, outcome] : outcomes) all.outcomes.push_back(outcome);
  return all;
}

inline Texts texts_of(const Turns& turns, const std::vector<std::size_t>& sizes = {}) {
  Texts texts;
  for (const Message& message : decoded(turns, sizes).messages) texts.push_back(message.text);
  return texts;
}

inline std::vector<std::size_t> some_sizes() {
  return *rc::gen::nonEmpty(rc::gen::container<std::vector<std::size_t>>(
      rc::gen::resize(100, rc::gen::inRange<std::size_t>(1, 40))));
}

inline std::string big_endian(std::size_t number, std::size_t size = 4) {
  std::string bytes;
  while (size-- > 0) bytes += static_cast<char>(number >> (8 * size));
  return bytes;
}

// Each conversation has a secret that consists of `ZQ` and blanks, and the word `seen`.
inline void check_secrets_are_masked(const std::vector<Turns>& all) {
  const auto is_masked = [](const std::string& shown) {
    return shown.contains("seen") && shown.contains(mask) && !shown.contains('Z');
  };
  for (const Turns& turns : all) {
    for (const auto& sizes : {std::vector<std::size_t>{}, {1}}) {
      const std::string shown = decoded(turns, sizes).shown;
      CAPTURE(shown);
      CHECK(is_masked(shown));
    }
  }
  rc::prop("any sizes", [&] {
    const std::string shown = decoded(*rc::gen::elementOf(all), some_sizes()).shown;
    RC_ASSERT(is_masked(shown));
  });
}

inline void check_damage_is_printable(const std::vector<Turns>& all) {
  rc::prop("any bytes", [&] {
    Turns turns = *rc::gen::elementOf(all);
    for (const auto& [place, byte] :
         *rc::gen::arbitrary<std::vector<std::pair<std::uint16_t, char>>>()) {
      std::string& turn = turns[place % turns.size()];
      if (place % 5 == 0 && !turn.empty()) turn[place / 5U % turn.size()] = byte;
    }
    for (const Message& message : decoded(turns, some_sizes()).messages)
      RC_ASSERT(!has_control_characters(shortened(message.text, 50)));
  });
}

}  // namespace piccolo::sim::traffic
