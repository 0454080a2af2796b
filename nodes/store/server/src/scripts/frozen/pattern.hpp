#pragma once

// The patterns of Lua 5.1. Lua's own matcher can backtrack for years, and can overflow the stack.
// This one counts its steps and its depth.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "scripts/frozen/sandbox.hpp"

namespace piccolo::store::lua {

class Matcher {
 public:
  // `pattern` has no anchor at its start.
  Matcher(lua_State* state, std::string_view text, std::string_view pattern) noexcept
      : state_(state), text_(text), pattern_(pattern.substr(0, pattern.find('\0'))) {}

  // The end of the match that begins at this position of the text.
  std::optional<std::size_t> match_at(std::size_t begin);

  // After a match. If the pattern has no captures, the whole match is the only one.
  bool has_captures() const noexcept { return count_ != 0; }
  void push_capture(std::size_t index) const;
  int push_captures() const;

 private:
  using End = std::optional<std::size_t>;
  struct Capture {
    enum class Kind : std::uint8_t { open, closed, position };
    Kind kind = Kind::open;
    std::size_t begin = 0;
    std::size_t end = 0;
  };

  // `at` is a position in the text, `item` one in the pattern.
  End match(std::size_t at, std::size_t item, int depth);
  End open_capture(std::size_t at, std::size_t item, int depth);
  End close_capture(std::size_t at, std::size_t item, int depth);
  End repeat(std::size_t at, std::size_t item, std::size_t suffix, int depth);
  End match_escape(std::size_t at, std::size_t& item) const;
  End match_balanced(std::size_t at, char opening, char closing) const;
  std::size_t end_of_class(std::size_t item) const;
  bool class_matches(std::size_t at, std::size_t item, std::size_t item_end) const;
  char pattern_at(std::size_t item) const noexcept {
    return item < pattern_.size() ? pattern_[item] : '\0';
  }

  lua_State* state_;
  std::string_view text_;
  std::string_view pattern_;
  std::string_view whole_;
  std::array<Capture, LUA_MAXCAPTURES> captures_;
  std::size_t count_ = 0;
};

}  // namespace piccolo::store::lua
