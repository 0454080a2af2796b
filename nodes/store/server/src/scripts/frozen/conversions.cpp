#include "scripts/frozen/conversions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace piccolo::store::lua {
namespace {

std::string as_line(std::string_view text) {
  std::string line(text.substr(0, text.find('\0')));
  std::ranges::replace_if(line, [](char letter) { return letter == '\r' || letter == '\n'; }, ' ');
  return line;
}

class ResultEncoder {
 public:
  ResultEncoder(lua_State* state, Reply& to) noexcept : state_(state), to_(to) {}

  // Encodes the value on top of the stack, and pops it.
  void encode(int depth) {
    count(16);
    const int top = lua_gettop(state_);
    switch (lua_type(state_, top)) {
      case LUA_TSTRING:
        to_.bulk(counted_text());
        break;
      case LUA_TNUMBER:
        to_.integer(to_integer(lua_tonumber(state_, top)));
        break;
      case LUA_TBOOLEAN:
        encode_boolean(lua_toboolean(state_, top) != 0);
        break;
      case LUA_TTABLE:
        encode_table(depth + 1);
        break;
      default:
        to_.null();
    }
    lua_settop(state_, top - 1);
  }

 private:
  [[noreturn]] void refuse(std::string_view why) const {
    push_text(state_, why);
    raise_top(state_);
  }

  void count(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ > result_bytes_max) {
      refuse(
          fmt::format("the script's reply exceeds the limit of {} MiB", result_bytes_max >> 20U));
    }
    spend(state_, bytes / 8);
    use_buffer(state_, bytes);
  }

  std::string_view counted_text() {
    const std::string_view text = text_at(state_, -1);
    count(text.size());
    return text;
  }

  // Pushes a field of the table on top, if it has this type.
  bool push_field(const char* name, int type) const {
    lua_pushstring(state_, name);
    lua_rawget(state_, -2);
    if (lua_type(state_, -1) == type) return true;
    lua_pop(state_, 1);
    return false;
  }

  // A type that only RESP3 has.
  void encode_line(char type, std::string_view text) {
    if (to_.protocol() == 2) return to_.bulk(text);
    to_.encoded(fmt::format("{}{}\r\n", type, text));
  }

  void encode_boolean(bool value) {
    const bool has_booleans = run_of(state_).protocol == 3;
    if (has_booleans && to_.protocol() == 3) return to_.encoded(value ? "#t\r\n" : "#f\r\n");
    if (has_booleans || value) return to_.integer(value ? 1 : 0);
    to_.null();
  }

  void encode_table(int depth) {
    if (depth > result_depth_max || lua_checkstack(state_, 8) == 0) {
      refuse(fmt::format("reached lua stack limit: a reply can have {} levels", result_depth_max));
    }
    spend(state_, 40);
    if (push_field("err", LUA_TSTRING)) return to_.error(as_line(counted_text()));
    if (push_field("ok", LUA_TSTRING)) return to_.simple(as_line(counted_text()));
    if (push_field("double", LUA_TNUMBER)) {
      return encode_line(',', exact_text(lua_tonumber(state_, -1)));
    }
    if (push_field("big_number", LUA_TSTRING)) return encode_line('(', as_line(counted_text()));
    if (push_field("verbatim_string", LUA_TTABLE) && encode_verbatim()) return;
    if (push_field("map", LUA_TTABLE)) return encode_keys(true, depth);
    if (push_field("set", LUA_TTABLE)) return encode_keys(false, depth);
    encode_array(depth);
  }

  // If the table on top lacks a field, pops it and returns false.
  bool encode_verbatim() {
    if (push_field("format", LUA_TSTRING)) {
      std::string format(text_at(state_, -1).substr(0, 3));
      format.resize(3, ' ');
      lua_pop(state_, 1);
      if (push_field("string", LUA_TSTRING)) {
        const std::string_view text = counted_text();
        if (to_.protocol() == 2) {
          to_.bulk(text);
        } else {
          to_.encoded(fmt::format("={}\r\n{}:{}\r\n", text.size() + 4, format, text));
        }
        return true;
      }
    }
    lua_pop(state_, 1);
    return false;
  }

  void encode_keys(bool with_values, int depth) {
    spend(state_, instruction_steps(run_of(state_)));
    std::size_t size = 0;
    for (lua_pushnil(state_); lua_next(state_, -2) != 0; lua_pop(state_, 1)) ++size;
    spend(state_, 8 * size);
    if (with_values) {
      to_.map(size);
    } else if (to_.protocol() == 2) {
      to_.array(size);
    } else {
      to_.encoded(fmt::format("~{}\r\n", size));
    }
    for (lua_pushnil(state_); lua_next(state_, -2) != 0;) {
      lua_pushvalue(state_, -2);
      encode(depth);
      if (with_values) {
        encode(depth);
      } else {
        lua_pop(state_, 1);
      }
    }
  }

  bool has_item(int index) const {
    lua_rawgeti(state_, -1, index);
    const bool is_there = !lua_isnil(state_, -1);
    lua_pop(state_, 1);
    return is_there;
  }

  void encode_array(int depth) {
    int size = 0;
    while (has_item(size + 1)) ++size;
    spend(state_, 4 * static_cast<std::uint64_t>(size));
    to_.array(static_cast<std::size_t>(size));
    for (int index = 1; index <= size; ++index) {
      lua_rawgeti(state_, -1, index);
      encode(depth);
    }
  }

  lua_State* state_;
  Reply& to_;
  std::size_t bytes_ = 0;
};

}  // namespace

void push_reply(lua_State* state, const ReplyValue& reply) {
  using Type = ReplyValue::Type;
  spend(state, 16);
  luaL_checkstack(state, 4, "reply");
  switch (reply.type) {
    case Type::simple:
      return push_wrapped(state, "ok", reply.text);
    case Type::error:
      return push_wrapped(state, "err", reply.text);
    case Type::integer:
      return lua_pushinteger(state, reply.integer);
    case Type::bulk:
      return push_text(state, reply.text);
    case Type::null:
      return run_of(state).protocol == 2 ? lua_pushboolean(state, 0) : lua_pushnil(state);
    default: {  // no command that a script can call replies with a map
      lua_createtable(state, static_cast<int>(reply.items.size()), 0);
      int index = 0;
      for (const ReplyValue& item : reply.items) {
        push_reply(state, item);
        lua_rawseti(state, -2, ++index);
      }
    }
  }
}

void push_wrapped(lua_State* state, const char* field, std::string_view text) {
  lua_createtable(state, 0, 1);
  push_text(state, text);
  lua_setfield(state, -2, field);
}

void encode_result(lua_State* state, Reply& to) { ResultEncoder(state, to).encode(0); }

std::string exact_text(lua_Number number) {
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(), number,
                                     std::chars_format::general, 17);
  return {digits.data(), written.ptr};
}

}  // namespace piccolo::store::lua
