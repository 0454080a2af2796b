#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string>

#include "scripts/frozen/libraries.hpp"
#include "scripts/frozen/pattern.hpp"

namespace piccolo::store::lua {
namespace {

// Where these functions want a number, they take its exact text just as well.
int call_on_texts(lua_State* state) {
  for (int index = 1; index <= lua_gettop(state); ++index) make_exact(state, index);
  return call_standard(state);
}

// Argument 3 of `find` and `match`, as an offset.
std::size_t start_of_search(lua_State* state, std::string_view text) {
  const auto size = static_cast<lua_Integer>(text.size());
  const lua_Integer given = luaL_optinteger(state, 3, 1);
  const lua_Integer position = given < 0 ? given + size + 1 : given;
  return static_cast<std::size_t>(std::clamp<lua_Integer>(position, 1, size + 1) - 1);
}

bool take_anchor(std::string_view& pattern) noexcept {
  const bool is_anchored = pattern.starts_with('^');
  if (is_anchored) pattern.remove_prefix(1);
  return is_anchored;
}

int return_range(lua_State* state, std::size_t begin, std::size_t end) {
  lua_pushinteger(state, static_cast<lua_Integer>(begin + 1));
  lua_pushinteger(state, static_cast<lua_Integer>(end));
  return 2;
}

int return_nil(lua_State* state) {
  lua_pushnil(state);
  return 1;
}

int find_plain(lua_State* state, std::string_view text, std::string_view wanted) {
  const std::size_t from = start_of_search(state, text);
  // Unlike `std::string_view::find`, it takes linear time.
  const auto* const found = static_cast<const char*>(
      memmem(text.data() + from, text.size() - from, wanted.data(), wanted.size()));
  const auto at = found == nullptr ? text.size() : static_cast<std::size_t>(found - text.data());
  spend(state, (at - from + wanted.size()) / 4);
  return found == nullptr ? return_nil(state) : return_range(state, at, at + wanted.size());
}

int search_pattern(lua_State* state, bool returns_range) {
  const std::string_view text = check_text(state, 1);
  std::string_view pattern = check_text(state, 2);
  const bool is_anchored = take_anchor(pattern);
  Matcher matcher(state, text, pattern);
  const std::size_t from = start_of_search(state, text);
  for (std::size_t at = from; at <= (is_anchored ? from : text.size()); ++at) {
    const auto end = matcher.match_at(at);
    if (!end) continue;
    if (!returns_range) return matcher.push_captures();
    return_range(state, at, *end);
    return 2 + (matcher.has_captures() ? matcher.push_captures() : 0);
  }
  return return_nil(state);
}

int string_find(lua_State* state) {
  const std::string_view text = check_text(state, 1);
  const std::string_view pattern = check_text(state, 2);
  spend(state, pattern.size() / 16);
  const bool is_plain =
      lua_toboolean(state, 4) != 0 || std::strpbrk(pattern.data(), "^$*+?.([%-") == nullptr;
  return is_plain ? find_plain(state, text, pattern) : search_pattern(state, true);
}

int string_match(lua_State* state) { return search_pattern(state, false); }

// The upvalues are the text, the pattern, and the offset to go on from.
int next_match(lua_State* state) {
  spend(state, 8 + instruction_steps(run_of(state)));
  const std::string_view text = text_at(state, lua_upvalueindex(1));
  Matcher matcher(state, text, text_at(state, lua_upvalueindex(2)));
  auto at = static_cast<std::size_t>(lua_tointeger(state, lua_upvalueindex(3)));
  for (; at <= text.size(); ++at) {
    const auto end = matcher.match_at(at);
    if (!end) continue;
    lua_pushinteger(state, static_cast<lua_Integer>(std::max(*end, at + 1)));
    lua_replace(state, lua_upvalueindex(3));
    return matcher.push_captures();
  }
  return 0;
}

int string_gmatch(lua_State* state) {
  check_text(state, 1);
  check_text(state, 2);
  lua_settop(state, 2);
  lua_pushinteger(state, 0);
  lua_pushcclosure(state, next_match, 3);
  return 1;
}

void append_counted(lua_State* state, std::string& to, std::string_view text) {
  spend(state, 1 + text.size() / 8);
  use_buffer(state, text.size());
  to += text;
}

void append_top(lua_State* state, std::string& to) {
  if (lua_type(state, -1) == LUA_TNUMBER) spend(state, 40);
  append_counted(state, to, text_at(state, -1));
  lua_pop(state, 1);
}

void append_expanded(lua_State* state, std::string& to, const Matcher& matcher,
                     std::string_view whole) {
  const std::string_view replacement = text_at(state, 3);
  spend(state, replacement.size());
  use_buffer(state, replacement.size());
  for (std::size_t at = 0; at < replacement.size(); ++at) {
    const bool is_escaped = replacement[at] == '%';
    if (is_escaped) ++at;
    const char letter = at < replacement.size() ? replacement[at] : '\0';
    if (!is_escaped || letter < '0' || letter > '9') {
      to += letter;
    } else if (letter == '0') {
      append_counted(state, to, whole);
    } else {
      matcher.push_capture(static_cast<std::size_t>(letter - '1'));
      append_top(state, to);
    }
  }
}

void append_replacement(lua_State* state, std::string& to, const Matcher& matcher,
                        std::string_view whole) {
  if (lua_isstring(state, 3) != 0) return append_expanded(state, to, matcher, whole);
  spend(state, 8 + instruction_steps(run_of(state)));
  if (lua_istable(state, 3)) {
    matcher.push_capture(0);
    lua_gettable(state, 3);
  } else {
    lua_pushvalue(state, 3);
    lua_call(state, matcher.push_captures(), 1);
  }
  if (lua_isstring(state, -1) != 0) return append_top(state, to);
  if (lua_toboolean(state, -1) != 0) {
    luaL_error(state, "invalid replacement value (a %s)", luaL_typename(state, -1));
  }
  lua_pop(state, 1);
  append_counted(state, to, whole);
}

int string_gsub(lua_State* state) {
  const std::string_view text = check_text(state, 1);
  std::string_view pattern = check_text(state, 2);
  const int most = luaL_optint(state, 4, static_cast<int>(text.size() + 1));
  if (lua_isstring(state, 3) == 0 && !lua_istable(state, 3) && !lua_isfunction(state, 3)) {
    return luaL_argerror(state, 3, "string/function/table expected");
  }
  const bool is_anchored = take_anchor(pattern);
  Matcher matcher(state, text, pattern);
  std::string result;
  std::size_t at = 0;
  int count = 0;
  while (count < most) {
    const auto end = matcher.match_at(at);
    if (end) {
      ++count;
      append_replacement(state, result, matcher, text.substr(at, *end - at));
    }
    if (end && *end > at) {
      at = *end;
    } else if (at < text.size()) {
      append_counted(state, result, text.substr(at++, 1));
    } else {
      break;
    }
    if (is_anchored) break;
  }
  append_counted(state, result, text.substr(at));
  push_text(state, result);
  lua_pushinteger(state, count);
  return 2;
}

int string_rep(lua_State* state) {
  const std::string_view text = check_text(state, 1);
  const lua_Number times = luaL_checknumber(state, 2);
  std::string result;
  if (times >= 1 && !text.empty()) {
    if (times * static_cast<lua_Number>(text.size()) > memory_bytes_max) stop(state, Stop::memory);
    const std::size_t size = static_cast<std::size_t>(times) * text.size();
    spend(state, size / 16);
    use_buffer(state, size);
    result.reserve(size);
    result = text;
    while (result.size() < size) result.append(result, 0, size - result.size());
  }
  push_text(state, result);
  return 1;
}

int string_format(lua_State* state) {
  spend(state, 100 * static_cast<std::uint64_t>(lua_gettop(state)));
  const int results = call_on_texts(state);
  spend(state, lua_objlen(state, -1));  // `%f` can have 400 digits
  return results;
}

int string_sub(lua_State* state) {
  const int results = call_on_texts(state);
  spend(state, lua_objlen(state, -1) / 64);
  return results;
}

constexpr std::array string_functions{
    Function{"byte", call_on_texts},
    Function{"char"},
    Function{"find", string_find},
    Function{"format", string_format, 8, 2},
    Function{"gmatch", string_gmatch},
    Function{"gsub", string_gsub},
    Function{"len", call_on_texts},
    Function{"lower", call_on_texts, 8, 2},
    Function{"match", string_match},
    Function{"rep", string_rep},
    Function{"reverse", call_on_texts, 8, 2},
    Function{"sub", string_sub},
    Function{"upper", call_on_texts, 8, 2},
};

}  // namespace

void push_string_library(lua_State* state) { push_library(state, string_functions, "string"); }

}  // namespace piccolo::store::lua
