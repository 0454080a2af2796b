// `cjson`, with its default settings. The original keeps state and memory outside of Lua, and its
// work cannot be counted.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <string>
#include <utility>

#include "scripts/frozen/libraries.hpp"

namespace piccolo::store::lua {
namespace {

constexpr int json_depth_max = 1000;
// The letters that have a short escape, and the letters of these escapes.
constexpr std::string_view escaped_letters = "\"\\/\b\f\n\r\t";
constexpr std::string_view escape_names = "\"\\/bfnrt";

class JsonEncoder {
 public:
  explicit JsonEncoder(lua_State* state) noexcept : state_(state) {}

  const std::string& text() const noexcept { return text_; }

  // Encodes the value on top of the stack, and pops it.
  void encode(int depth) {
    spend(state_, 8);
    use_buffer(state_, text_.size() - std::exchange(counted_, text_.size()));
    const int type = lua_type(state_, -1);
    if (type == LUA_TSTRING) {
      encode_text(text_at(state_, -1));
    } else if (type == LUA_TNUMBER) {
      encode_number(lua_tonumber(state_, -1));
    } else if (type == LUA_TBOOLEAN) {
      text_ += lua_toboolean(state_, -1) != 0 ? "true" : "false";
    } else if (type == LUA_TTABLE) {
      encode_table(depth + 1);
    } else if (type == LUA_TFUNCTION) {
      refuse("function", "type not supported");
    } else {
      text_ += "null";
    }
    lua_pop(state_, 1);
  }

 private:
  [[noreturn]] void refuse(std::string_view type, std::string_view why) const {
    raise(state_, fmt::format("Cannot serialise {}: {}", type, why));
  }

  void encode_text(std::string_view text) {
    spend(state_, text.size());
    use_buffer(state_, text.size());
    counted_ += text.size();
    text_ += '"';
    for (const char letter : text) {
      const auto code = static_cast<unsigned char>(letter);
      if (const std::size_t at = escaped_letters.find(letter); at != std::string_view::npos) {
        text_ += '\\';
        text_ += escape_names[at];
      } else if (code < 32 || code == 127) {
        spend(state_, 8);
        use_buffer(state_, 5);
        counted_ += 5;
        text_ += fmt::format("\\u{:04x}", code);
      } else {
        text_ += letter;
      }
    }
    text_ += '"';
  }

  void encode_number(lua_Number number) {
    constexpr lua_Number largest = std::numeric_limits<lua_Number>::max();
    const bool is_finite = number >= -largest && number <= largest;
    if (!is_finite) refuse("number", "must not be NaN or Inf");
    spend(state_, 40);
    lua_pushnumber(state_, number);
    text_ += text_at(state_, -1);
    lua_pop(state_, 1);
  }

  // The highest key, or 0 unless all keys are positive integers.
  int array_length() const {
    std::int64_t highest = 0;
    std::int64_t count = 0;
    for (lua_pushnil(state_); lua_next(state_, -2) != 0; ++count) {
      spend(state_, 4);
      lua_pop(state_, 1);
      const lua_Number key = lua_type(state_, -1) == LUA_TNUMBER ? lua_tonumber(state_, -1) : 0;
      if (key < 1 || static_cast<lua_Number>(to_integer(key)) != key) {
        lua_pop(state_, 1);
        return 0;
      }
      highest = std::max(highest, to_integer(key));
    }
    if (highest > 2 * count && highest > 10) refuse("table", "excessively sparse array");
    return static_cast<int>(highest);
  }

  void encode_table(int depth) {
    if (depth > json_depth_max || lua_checkstack(state_, 4) == 0) {
      raise(state_, fmt::format("Cannot serialise, excessive nesting ({})", depth));
    }
    spend(state_, instruction_steps(run_of(state_)));
    const int length = array_length();
    if (length == 0) return encode_object(depth);
    for (int index = 1; index <= length; ++index) {
      text_ += index == 1 ? '[' : ',';
      lua_rawgeti(state_, -1, index);
      encode(depth);
    }
    text_ += ']';
  }

  void encode_object(int depth) {
    text_ += '{';
    lua_pushnil(state_);
    for (bool is_first = true; lua_next(state_, -2) != 0; is_first = false) {
      if (!is_first) text_ += ',';
      if (lua_type(state_, -2) == LUA_TNUMBER) {
        text_ += '"';
        encode_number(lua_tonumber(state_, -2));
        text_ += '"';
      } else if (lua_type(state_, -2) == LUA_TSTRING) {
        encode_text(text_at(state_, -2));
      } else {
        refuse(luaL_typename(state_, -2), "table key must be a number or string");
      }
      text_ += ':';
      encode(depth);
    }
    text_ += '}';
  }

  lua_State* state_;
  std::string text_;
  std::size_t counted_ = 0;  // of `text_`, by `use_buffer`
};

void append_utf8(std::string& to, unsigned code) {
  const auto append = [&to](unsigned byte) { to += static_cast<char>(byte); };
  if (code < 0x80) return append(code);
  unsigned following = 1U + (code >= 0x800 ? 1U : 0U) + (code >= 0x10000 ? 1U : 0U);
  append(0xFF80U >> following | code >> 6 * following);
  while (following-- != 0) append(0x80U | (code >> 6 * following & 0x3FU));
}

class JsonDecoder {
 public:
  // A zero byte follows `text`.
  JsonDecoder(lua_State* state, std::string_view text) noexcept
      : state_(state), size_(text.size()), rest_(text) {}

  void decode_all() {
    decode(0);
    skip_spaces();
    if (!rest_.empty()) expected("the end");
  }

 private:
  [[noreturn]] void expected(std::string_view what) const {
    raise(state_, fmt::format("Expected {} but found {} at character {}", what,
                              rest_.empty() ? "T_END" : "invalid token", size_ - rest_.size() + 1));
  }

  void skip_spaces() noexcept {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
  }

  bool take_here(std::string_view word) noexcept {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  bool take(std::string_view word) noexcept {
    skip_spaces();
    return take_here(word);
  }

  void decode(int depth) {
    spend(state_, 16);
    if (take("\"")) return decode_text();
    if (take_here("{")) return decode_object(depth + 1);
    if (take_here("[")) return decode_array(depth + 1);
    if (take_here("true")) return lua_pushboolean(state_, 1);
    if (take_here("false")) return lua_pushboolean(state_, 0);
    if (take_here("null")) return lua_pushlightuserdata(state_, nullptr);
    if (rest_.starts_with('.')) expected("value");
    char* end = nullptr;
    lua_pushnumber(state_, std::strtod(rest_.data(), &end));
    if (end == rest_.data()) expected("value");
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
  }

  void begin_table(int depth) const {
    if (depth > json_depth_max || lua_checkstack(state_, 4) == 0) {
      raise(state_, fmt::format("Found too many nested data structures ({}) at character {}", depth,
                                size_ - rest_.size()));
    }
    lua_newtable(state_);
  }

  void decode_object(int depth) {
    begin_table(depth);
    if (take("}")) return;
    do {
      if (!take("\"")) expected("object key string");
      decode_text();
      if (!take(":")) expected("colon");
      decode(depth);
      lua_rawset(state_, -3);
    } while (take(","));
    if (!take("}")) expected("comma or object end");
  }

  void decode_array(int depth) {
    begin_table(depth);
    if (take("]")) return;
    int count = 0;
    do {
      decode(depth);
      lua_rawseti(state_, -2, ++count);
    } while (take(","));
    if (!take("]")) expected("comma or array end");
  }

  unsigned take_code_unit() {
    unsigned unit = 0;
    const char* const end = rest_.data() + std::min<std::size_t>(rest_.size(), 4);
    if (std::from_chars(rest_.data(), end, unit, 16).ptr - rest_.data() != 4) {
      expected("four hexadecimal digits");
    }
    rest_.remove_prefix(4);
    return unit;
  }

  unsigned take_code_point() {
    const unsigned high = take_code_unit();
    if (high < 0xD800 || high > 0xDFFF) return high;
    const unsigned low = high < 0xDC00 && take_here("\\u") ? take_code_unit() : 0;
    if (low < 0xDC00 || low > 0xDFFF) expected("a surrogate pair");
    return 0x10000 + ((high - 0xD800) << 10U) + (low - 0xDC00);
  }

  // After the opening quote.
  void decode_text() {
    std::string text;
    while (!take_here("\"")) {
      if (rest_.empty()) expected("the end of the string");
      if (take_here("\\u")) {
        append_utf8(text, take_code_point());
        continue;
      }
      if (take_here("\\")) {
        const std::size_t at = escape_names.find(rest_.empty() ? '\0' : rest_.front());
        if (at == std::string_view::npos) expected("an escape code");
        text += escaped_letters[at];
      } else {
        text += rest_.front();
      }
      rest_.remove_prefix(1);
    }
    push_text(state_, text);
  }

  lua_State* state_;
  std::size_t size_;
  std::string_view rest_;
};

int json_encode(lua_State* state) {
  if (lua_gettop(state) != 1) return luaL_argerror(state, 1, "expected 1 argument");
  JsonEncoder encoder(state);
  encoder.encode(0);
  push_text(state, encoder.text());
  return 1;
}

int json_decode(lua_State* state) {
  if (lua_gettop(state) != 1) return luaL_argerror(state, 1, "expected 1 argument");
  JsonDecoder(state, check_text(state, 1)).decode_all();
  return 1;
}

constexpr std::array json_functions{
    Function{"decode", json_decode, 8, 1},
    Function{"encode", json_encode},
};

}  // namespace

void push_json_library(lua_State* state) {
  push_library(state, json_functions, nullptr);
  lua_pushlightuserdata(state, nullptr);
  lua_setfield(state, -2, "null");
}

}  // namespace piccolo::store::lua
