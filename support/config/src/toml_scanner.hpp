#pragma once

#include <cstddef>
#include <string_view>

#include "piccolo/config/toml.hpp"

namespace piccolo::detail {

inline bool is_continuation_byte(char c) noexcept {
  return (static_cast<unsigned char>(c) & 0xC0U) == 0x80;
}

// Scans TOML. It only recognises strings and comments.
class Scanner {
 public:
  explicit Scanner(std::string_view text) noexcept : text_(text) {}

  bool at_end() const noexcept { return at_ >= text_.size(); }
  const TextPosition& position() const noexcept { return position_; }
  std::string_view rest() const noexcept { return text_.substr(at_); }
  // Whether the last string had its closing quote.
  bool is_closed() const noexcept { return is_closed_; }

  // The next character outside of strings and comments. A whole string is returned as one '"', a
  // comment as one '#'.
  char next() noexcept {
    const char c = text_[at_];
    if (c == '"' || c == '\'') {
      skip_string(c);
      return '"';
    }
    if (c == '#') {
      while (!at_end() && text_[at_] != '\n') advance();
      return '#';
    }
    advance();
    return c;
  }

 private:
  void advance() noexcept {
    if (text_[at_] == '\n') {
      ++position_.line;
      position_.column = 0;
    }
    ++at_;
    if (at_end() || !is_continuation_byte(text_[at_])) ++position_.column;
  }

  void advance(std::size_t count) noexcept {
    for (; count > 0 && !at_end(); --count) advance();
  }

  bool starts_triple(char quote) const noexcept {
    return text_.size() - at_ >= 3 && text_[at_] == quote && text_[at_ + 1] == quote &&
           text_[at_ + 2] == quote;
  }

  void skip_string(char quote) noexcept {
    const bool triple = starts_triple(quote);
    advance(triple ? 3 : 1);
    is_closed_ = false;
    while (!at_end()) {
      if (quote == '"' && text_[at_] == '\\') {
        advance(2);
      } else if (triple ? starts_triple(quote) : text_[at_] == quote) {
        advance(triple ? 3 : 1);
        // Up to two quotes may precede the closing three.
        while (triple && !at_end() && text_[at_] == quote) advance();
        is_closed_ = true;
        return;
      } else if (!triple && text_[at_] == '\n') {
        return;
      } else {
        advance();
      }
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
  TextPosition position_;
  bool is_closed_ = true;
};

}  // namespace piccolo::detail
