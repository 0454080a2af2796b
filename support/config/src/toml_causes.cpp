#include "toml_causes.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "toml_scanner.hpp"

namespace piccolo::detail {
namespace {

constexpr std::array<std::string_view, 11> curly_quotes{"“", "”", "„", "‘", "’", "‚",
                                                        "«", "»", "‹", "›", "＂"};

TextError curly_quote_at(TextPosition at) {
  return {at, "curly quotes do not delimit a string; replace them with straight quotes, \" or '"};
}

TextError backslash_at(TextPosition at) {
  return {at,
          std::string("a backslash in double quotes begins an escape sequence; ") + backslash_fix};
}

// For the first character of `rest`, which is outside of strings and comments.
std::optional<TextError> stray_character(std::string_view rest, TextPosition at) {
  const auto is_next = [rest](std::string_view quote) { return rest.starts_with(quote); };
  if (std::ranges::any_of(curly_quotes, is_next)) return curly_quote_at(at);
  if (rest.starts_with('\\')) {
    return TextError{at, std::string("a backslash outside a string; ") + backslash_fix};
  }
  if (rest.starts_with("\u00a0")) {
    return TextError{at, "a no-break space (U+00A0); replace it with an ordinary space"};
  }
  return std::nullopt;
}

// What the author may have meant as the end of this string.
std::optional<TextError> false_end(std::string_view string, TextPosition at) {
  const auto is_in = [string](std::string_view quote) { return string.contains(quote); };
  if (std::ranges::any_of(curly_quotes, is_in)) return curly_quote_at(at);
  if (string.starts_with('"') && string.contains("\\\"")) return backslash_at(at);
  return std::nullopt;
}

}  // namespace

std::optional<TextError> find_cause(std::string_view text, TextPosition error) {
  std::optional<TextError> suspect;  // counts only if a string on the line stays open
  for (Scanner scanner(text); !scanner.at_end() && scanner.position().line <= error.line;) {
    const TextPosition here = scanner.position();
    const std::string_view rest = scanner.rest();
    const bool is_string = scanner.next() == '"';
    if (scanner.position().line < error.line) continue;
    if (!is_string) {
      if (auto stray = stray_character(rest, here)) return stray;
      continue;
    }
    const std::string_view string = rest.substr(0, rest.size() - scanner.rest().size());
    const bool has_error = here < error && error < scanner.position();
    if (has_error && string.starts_with('"') && string.contains('\\')) return backslash_at(here);
    if (!suspect) suspect = false_end(string, here);
    if (!scanner.is_closed()) return suspect;
  }
  return std::nullopt;
}

bool is_in_value(std::string_view text, TextPosition at) {
  for (Scanner scanner(text); !scanner.at_end() && scanner.position() < at;) {
    if (scanner.next() == '=' && scanner.position().line == at.line) return true;
  }
  return false;
}

}  // namespace piccolo::detail
