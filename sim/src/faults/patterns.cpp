#include "faults/patterns.hpp"

#include <algorithm>

namespace piccolo {
namespace {

bool is_ascii_letter(char c) noexcept { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_ascii_digit(char c) noexcept { return c >= '0' && c <= '9'; }

// Calls `word` for each run of letters and digits, and `separator` for each other character.
void split_words(std::string_view text, const auto& word, const auto& separator) {
  while (!text.empty()) {
    const auto end = std::ranges::find_if_not(
        text, [](char c) { return is_ascii_letter(c) || is_ascii_digit(c); });
    const auto size = static_cast<std::size_t>(end - text.begin());
    if (size > 0) word(text.substr(0, size));
    if (size < text.size()) separator(text[size]);
    text.remove_prefix(std::min(size + 1, text.size()));
  }
}

}  // namespace

std::string file_pattern(std::string_view path) {
  constexpr std::size_t name_max = 80;
  const std::string_view name = path.substr(path.rfind('/') + 1);
  std::string pattern;
  if (name.size() > name_max) return pattern;
  const auto add_wildcard = [&pattern] {
    if (!pattern.ends_with('*')) pattern += '*';
  };
  split_words(
      name,
      [&](std::string_view word) {
        if (std::ranges::any_of(word, is_ascii_digit)) return add_wildcard();
        pattern += word;
      },
      [&](char c) {
        if (c != '.' && c != '-' && c != '_') return add_wildcard();
        pattern += c;
      });
  if (pattern == "*") pattern.clear();
  return pattern;
}

std::string line_pattern(std::string_view line) {
  constexpr std::size_t examined_max = 300;
  constexpr std::size_t pattern_max = 60;
  constexpr std::size_t word_max = 20;  // a longer one is probably data
  std::string pattern;
  split_words(
      line.substr(0, examined_max),
      [&pattern](std::string_view word) {
        if (word.size() < 2 || word.size() > word_max || pattern.size() >= pattern_max ||
            std::ranges::any_of(word, is_ascii_digit))
          return;
        pattern.append(pattern.empty() ? "" : " ").append(word);
      },
      [](char /*separator*/) {});
  return pattern;
}

}  // namespace piccolo
