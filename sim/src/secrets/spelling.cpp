#include "secrets/spelling.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace piccolo::sim {
namespace {

// What the start of a text stands for.
struct Unescaped {
  std::string bytes;
  std::size_t length = 0;  // in the text; 0 if it begins with no escape
};

std::optional<std::uint32_t> code_of_digits(std::string_view text, std::size_t digits, int base) {
  if (text.size() < digits) return std::nullopt;
  std::uint32_t code = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + digits, code, base);
  return error == std::errc() && end == text.data() + digits ? std::optional(code) : std::nullopt;
}

std::string utf8_of_code(std::uint32_t code) {
  if (code < 0x80) return {static_cast<char>(code)};
  std::string bytes;
  std::uint32_t first_max = 0x3f;
  for (; code > first_max; code >>= 6U, first_max >>= 1U)
    bytes.insert(bytes.begin(), static_cast<char>(0x80U | (code & 0x3fU)));
  return static_cast<char>(~first_max << 1U | code) + bytes;
}

Unescaped escaped_byte(std::string_view text, std::size_t skipped, std::size_t digits, int base) {
  const auto code = code_of_digits(text.substr(skipped), digits, base);
  return code ? Unescaped{{static_cast<char>(*code)}, skipped + digits} : Unescaped();
}

// "u00e9", or a surrogate pair.
Unescaped escaped_unicode(std::string_view text) {
  constexpr std::size_t length = 5;
  const auto code = code_of_digits(text.substr(1), 4, 16);
  if (!code) return {};
  if (*code < 0xd800 || *code > 0xdbff) return {utf8_of_code(*code), length};
  const std::size_t next = text.find_first_not_of('\\', length);
  if (next == std::string_view::npos) return {};
  const auto low = code_of_digits(text.substr(next + 1), 4, 16);
  if (!low) return {};
  return {utf8_of_code(0x10000 + ((*code & 0x3ffU) << 10U) + (*low & 0x3ffU)), next + length};
}

Unescaped escaped_entity(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, char>, 5> named{
      {{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}}};
  constexpr std::size_t length_max = sizeof("&#1114111;");
  if (text.starts_with("&amp;")) {  // perhaps another entity, escaped again
    const Unescaped inner = escaped_entity("&" + std::string(text.substr(5, length_max)));
    if (inner.length > 0) return {inner.bytes, inner.length + 4};
  }
  for (const auto& [name, character] : named) {
    if (text.starts_with(name)) return {{character}, name.size()};
  }
  const std::size_t end = text.substr(0, length_max).find(';');
  if (!text.starts_with("&#") || end == std::string_view::npos) return {};
  const bool is_hex = text[2] == 'x';
  const std::size_t start = is_hex ? 3 : 2;
  const auto code = code_of_digits(text.substr(start), end - start, is_hex ? 16 : 10);
  return code && *code <= 0x10ffff ? Unescaped{utf8_of_code(*code), end + 1} : Unescaped();
}

Unescaped unescaped_start(std::string_view text, bool follows_backslash) {
  constexpr std::string_view letters = "abfnrtv";
  constexpr std::string_view controls = "\a\b\f\n\r\t\v";
  if (text.starts_with('%')) return escaped_byte(text, 1, 2, 16);
  if (text.starts_with('&')) return escaped_entity(text);
  if (text.starts_with('+')) return {" ", 1};
  if (!follows_backslash || text.empty()) return {};
  if (text.front() == 'u') return escaped_unicode(text);
  if (text.front() == 'x') return escaped_byte(text, 1, 2, 16);
  const std::size_t letter = letters.find(text.front());
  return letter != std::string_view::npos ? Unescaped{{controls[letter]}, 1}
                                          : escaped_byte(text, 0, 3, 8);
}

// A shell writes a quote as `'\''`, and does the same to each of those quotes at the next level.
// 0 if the text has no quote of this level at `at`.
std::size_t end_of_nested_quote(std::string_view text, std::size_t at, int level) {
  if (level == 0) return text.substr(at).starts_with('\'') ? at + 1 : 0;
  const std::size_t first = end_of_nested_quote(text, at, level - 1);
  if (first == 0 || !text.substr(first).starts_with('\\')) return 0;
  const std::size_t next = std::min(text.find_first_not_of('\\', first), text.size());
  const std::size_t second = end_of_nested_quote(text, next, level - 1);
  return second == 0 ? 0 : end_of_nested_quote(text, second, level - 1);
}

// A replay command quotes the command of `stress`, which has quoted its words.
std::size_t end_of_quote(std::string_view text, std::size_t at) {
  return std::max({at + 1, end_of_nested_quote(text, at, 1), end_of_nested_quote(text, at, 2)});
}

// Advances over one character that is no letter or digit. Each level of escaping adds backslashes.
bool take_symbol(std::string_view text, std::string_view wanted, bool prefers_escapes,
                 Spelling& so_far) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::size_t at = std::min(text.find_first_not_of('\\', so_far.end), text.size());
  const bool follows_backslash = at > 0 && text[at - 1] == '\\';
  const char symbol = wanted[so_far.bytes];
  const auto advance = [&so_far](std::size_t end, std::size_t bytes) {
    so_far = {end, so_far.bytes + bytes};
    return true;
  };
  const bool is_backslash = symbol == '\\' && follows_backslash;
  const bool is_literal =
      is_backslash ||
      (at < text.size() &&
       (text[at] == symbol || (blanks.contains(symbol) && blanks.contains(text[at]))));
  if (!is_literal || prefers_escapes) {
    const Unescaped escape = unescaped_start(text.substr(at), follows_backslash);
    if (escape.length > 0 && wanted.substr(so_far.bytes).starts_with(escape.bytes))
      return advance(at + escape.length, escape.bytes.size());
  }
  if (is_backslash) return advance(at, 1);
  return is_literal && advance(symbol == '\'' ? end_of_quote(text, at) : at + 1, 1);
}

// The `...` can follow the closing quote.
bool is_cut_at(std::string_view text, std::size_t at) {
  return text.substr(std::min(text.find_first_not_of("\\\"", at), text.size())).starts_with("...");
}

Spelling spelling_with(std::string_view text, std::size_t at, std::string_view wanted,
                       bool prefers_escapes) {
  Spelling so_far{at, 0};
  Spelling cut;
  while (so_far.bytes < wanted.size()) {
    if (is_cut_at(text, so_far.end)) cut = so_far;
    if (!is_letter_or_digit(wanted[so_far.bytes])) {
      if (!take_symbol(text, wanted, prefers_escapes, so_far)) return cut;
    } else if (so_far.end < text.size() && text[so_far.end] == wanted[so_far.bytes]) {
      so_far = {so_far.end + 1, so_far.bytes + 1};
    } else {
      return cut;
    }
  }
  return so_far;
}

// Such as `\n`, `\x1b`, `%20`, or the `[1m` of a terminal's colour.
bool ends_with_escape(std::string_view text) {
  const auto has = [text](std::size_t back, std::string_view start) {
    return text.size() >= back && text.substr(text.size() - back).starts_with(start);
  };
  return has(2, "\\") || has(3, "%") || has(4, "\\x") || has(6, "\\u") ||
         (text.ends_with('m') && (has(3, "[") || has(4, "[") || has(4, ";")));
}

}  // namespace

bool is_own_word(std::string_view text, std::size_t begin, std::size_t end) {
  const auto is_digit_at = [text](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
  if (end < text.size() && is_letter_or_digit(text[end]) && is_letter_or_digit(text[end - 1]))
    return false;
  if (begin > 1 && is_digit_at(begin) && text[begin - 1] == '.' && is_digit_at(begin - 2))
    return false;
  return begin == 0 || !is_letter_or_digit(text[begin - 1]) || !is_letter_or_digit(text[begin]) ||
         ends_with_escape(text.substr(0, begin));
}

std::string without_escapes(std::string_view text, std::string_view starts) {
  std::string result;
  while (!text.empty()) {
    Unescaped next;
    if (starts.contains(text.front()) && text.front() != '\\') {
      next = unescaped_start(text, false);
    } else if (starts.contains(text.front()) && text.size() > 1) {
      text.remove_prefix(1);
      if (is_letter_or_digit(text.front())) next = unescaped_start(text, true);
    }
    if (next.length == 0) next = {{text.front()}, 1};
    result += next.bytes;
    text.remove_prefix(std::min(next.length, text.size()));
  }
  return result;
}

// `%25` can be an escape, or a part of what is wanted.
Spelling spelling_at(std::string_view text, std::size_t at, std::string_view wanted) {
  const Spelling literal = spelling_with(text, at, wanted, false);
  if (literal.bytes == wanted.size() && !wanted.ends_with('%') && !wanted.ends_with('&'))
    return literal;
  const Spelling escaped = spelling_with(text, at, wanted, true);
  return escaped.bytes >= literal.bytes ? escaped : literal;
}

}  // namespace piccolo::sim
