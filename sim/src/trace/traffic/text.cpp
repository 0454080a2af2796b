// The decoder for connections whose protocol is unknown.

#include <algorithm>
#include <array>
#include <utility>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/secrets.hpp"

namespace piccolo::sim::traffic {
namespace {

class TextDecoder final : public Decoder {
 public:
  explicit TextDecoder(bool shows_text) noexcept : shows_text_(shows_text) {}

  void decode(const Write& write, std::vector<Message>& messages) override {
    Side& side = sides_[write.side()];
    if (write.from == Role::client && std::exchange(is_answered_, false)) ++exchange_;
    is_answered_ |= write.from == Role::server;
    Message& message = messages.emplace_back(write.offset, write.end());
    const auto text = shows_text_ ? side.pieces.add(write.bytes) : std::nullopt;
    if (text) message.text = text->empty() ? std::string(mask) : line_of(*text);
    message.is_binary = !text;
    message.exchange = exchange_;
    message.known = side.tail.size();
    message.content = side.tail.append(write.bytes);
    side.tail.erase(0, side.tail.size() - std::min(side.tail.size(), overlap_bytes));
  }

 private:
  struct Side {
    MaskedPieces pieces;
    std::string tail;
  };

  static std::string line_of(std::string text) {
    std::erase(text, '\r');
    text.erase(text.find_last_not_of('\n') + 1);
    return text;
  }

  bool shows_text_;
  std::array<Side, 2> sides_;
  // An exchange is all that the client writes until the server answers, and that answer.
  std::uint64_t exchange_ = 0;
  bool is_answered_ = true;
};

}  // namespace

std::unique_ptr<Decoder> make_text_decoder() { return std::make_unique<TextDecoder>(true); }
std::unique_ptr<Decoder> make_binary_decoder() { return std::make_unique<TextDecoder>(false); }

}  // namespace piccolo::sim::traffic
