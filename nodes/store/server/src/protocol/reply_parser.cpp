#include "piccolo/core/error.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {
namespace {

using Type = ReplyValue::Type;

constexpr int deepest = 8;  // arrays in arrays

// A recursive descent. Each function returns false if the reply is incomplete or damaged.
class ReplyParser {
 public:
  explicit ReplyParser(std::string_view bytes) noexcept : rest_(bytes) {}

  std::size_t left() const noexcept { return rest_.size(); }
  bool damaged() const noexcept { return damaged_; }

  bool parse(ReplyValue& into, int depth) {
    std::string_view line;
    if (!take_line(line)) return false;
    if (line.empty() || depth > deepest) return damage();
    const char type = line.front();
    line.remove_prefix(1);
    switch (type) {
      case '+':
        return set_text(into, Type::simple, line);
      case '-':
        return set_text(into, Type::error, line);
      case ',':
        return set_text(into, Type::bulk, line);
      case ':':
        into.type = Type::integer;
        return parse_integer(line, into.integer) || damage();
      case '_':
        into.type = Type::null;
        return line.empty() || damage();
      case '$':
      case '=':
        return take_bulk(into, line, type == '=');
      case '*':
      case '>':
        return take_items(into, Type::array, line, 1, depth);
      case '%':
        return take_items(into, Type::map, line, 2, depth);
      default:
        return damage();
    }
  }

 private:
  bool damage() noexcept {
    damaged_ = true;
    return false;
  }

  static bool set_text(ReplyValue& into, Type type, std::string_view text) {
    into.type = type;
    into.text = text;
    return true;
  }

  bool take_line(std::string_view& line) noexcept {
    const std::size_t end = rest_.find("\r\n");
    if (end == std::string_view::npos) return false;
    line = rest_.substr(0, end);
    rest_.remove_prefix(end + 2);
    return true;
  }

  bool take_bulk(ReplyValue& into, std::string_view size_text, bool has_format) {
    std::int64_t size = 0;
    if (!parse_integer(size_text, size) || size < -1) return damage();
    if (size == -1) {
      into.type = Type::null;
      return true;
    }
    const auto bytes = static_cast<std::uint64_t>(size);
    if (rest_.size() < 2 || rest_.size() - 2 < bytes) return false;
    std::string_view text = rest_.substr(0, bytes);
    if (rest_.substr(bytes, 2) != "\r\n") return damage();
    rest_.remove_prefix(bytes + 2);
    if (has_format) {
      if (text.size() < 4) return damage();
      text.remove_prefix(4);  // "txt:"
    }
    return set_text(into, Type::bulk, text);
  }

  bool take_items(ReplyValue& into, Type type, std::string_view count_text, int each, int depth) {
    std::int64_t count = 0;
    if (type == Type::array && count_text == "-1") {
      into.type = Type::null;
      return true;
    }
    if (!parse_integer(count_text, count) || count < 0 || count > (std::int64_t{1} << 32)) {
      return damage();
    }
    into.type = type;
    into.items.clear();
    for (std::int64_t item = 0; item < count * each; ++item) {
      if (!parse(into.items.emplace_back(), depth + 1)) return false;
    }
    return true;
  }

  std::string_view rest_;
  bool damaged_ = false;
};

}  // namespace

Result<std::size_t> parse_reply(std::string_view bytes, ReplyValue& into) {
  ReplyParser parser(bytes);
  if (parser.parse(into, 0)) return bytes.size() - parser.left();
  if (parser.damaged()) return failure(Errc::damaged_data);
  return std::size_t{0};
}

}  // namespace piccolo::store
