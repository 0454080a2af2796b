#include "results/shell_word.hpp"

#include <fmt/format.h>

#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {
namespace {

// Without `~`, `=` and `%`, which have a meaning at the start of a word.
constexpr std::string_view word_characters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.,:/@";

std::string with_escapes(std::string_view text) {
  std::string word = "$'";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte >= 0x7f || c == '\'' || c == '\\') {
      word += fmt::format("\\{:03o}", byte);
    } else {
      word += c;
    }
  }
  return word + "'";
}

}  // namespace

std::string shell_word(std::string_view text) {
  if (one_line(text) != text) return with_escapes(text);
  if (!text.empty() && text.find_first_not_of(word_characters) == std::string_view::npos) {
    return std::string(text);
  }
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string_view("'\\''") : std::string_view(&c, 1);
  return word + "'";
}

bool are_shell_words(std::string_view text) {
  if (one_line(text) != text) return false;
  while (!text.empty()) {
    std::size_t length = 1;
    if (text.starts_with("\\'")) {
      length = 2;
    } else if (text.starts_with('\'') || text.starts_with("$'")) {
      const std::size_t end = text.find('\'', text.find('\'') + 1);
      if (end == std::string_view::npos) return false;
      if (text.front() == '$' && text[end - 1] == '\\') return false;  // an escaped quote
      length = end + 1;
    } else if (text.front() != ' ' &&
               word_characters.find(text.front()) == std::string_view::npos) {
      return false;
    }
    text.remove_prefix(length);
  }
  return true;
}

}  // namespace piccolo::sim
