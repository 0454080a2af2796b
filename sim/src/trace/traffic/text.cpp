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
    if (write.from == Role::client && std::exchange(is_answered_, false)) {
      exchange_ = std::max(exchange_ + 1, first_exchange);
      request_ = {};
    }
    if (write.from == Role::server && !std::exchange(is_answered_, true))
      is_reply_secret_ = request_.has_secret_reply();
    Message& message = messages.emplace_back(write.offset, write.end());
    const auto text = shows_text_ ? side.pieces.add(write.bytes) : std::nullopt;
    if (text && write.from == Role::client) request_.add(write.bytes);
    const bool is_secret = write.from == Role::server && is_reply_secret_;
    if (text) message.text = text->empty() || is_secret ? std::string(mask) : line_of(*text);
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
  // An exchange is all that the client writes until the server answers, and that answer. The
  // numbers differ from those of a protocol that came before on the same connection.
  static constexpr std::uint64_t first_exchange = std::uint64_t{1} << 48U;
  std::uint64_t exchange_ = 0;
  bool is_answered_ = true;
  RequestPieces request_;
  bool is_reply_secret_ = false;
};

}  // namespace

std::unique_ptr<Decoder> make_text_decoder() { return std::make_unique<TextDecoder>(true); }
std::unique_ptr<Decoder> make_binary_decoder() { return std::make_unique<TextDecoder>(false); }

}  // namespace piccolo::sim::traffic
