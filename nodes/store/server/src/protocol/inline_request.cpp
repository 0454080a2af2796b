#include "protocol/inline_request.hpp"

#include <charconv>
#include <vector>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {
namespace {

constexpr std::string_view spaces = " \n\r\t\v\f";

bool is_space(char letter) noexcept { return spaces.find(letter) != std::string_view::npos; }

char unescaped(char letter) noexcept {
  switch (letter) {
    case 'n':
      return '\n';
    case 'r':
      return '\r';
    case 't':
      return '\t';
    case 'b':
      return '\b';
    case 'a':
      return '\a';
    default:
      return letter;
  }
}

// Takes the character that follows a backslash in double quotes: "n", or "x" with two digits.
char take_escaped(std::string_view& line) {
  if (line.size() >= 3 && line[0] == 'x') {
    unsigned char code = 0;
    const char* const end = line.data() + 3;
    if (std::from_chars(line.data() + 1, end, code, 16).ptr == end) {
      line.remove_prefix(3);
      return static_cast<char>(code);
    }
  }
  const char letter = unescaped(line.front());
  line.remove_prefix(1);
  return letter;
}

// `line` begins behind the opening quote. Takes everything up to the closing one.
bool take_quoted(std::string_view& line, char quote, std::string& word) {
  while (!line.empty()) {
    char letter = line.front();
    line.remove_prefix(1);
    if (letter == quote) return line.empty() || is_space(line.front());
    const bool escapes = letter == '\\' && !line.empty();
    if (escapes && quote == '"') {
      letter = take_escaped(line);
    } else if (escapes && line.front() == '\'') {
      letter = '\'';
      line.remove_prefix(1);
    }
    word += letter;
  }
  return false;
}

bool take_word(std::string_view& line, std::string& word) {
  while (!line.empty() && !is_space(line.front())) {
    const char letter = line.front();
    line.remove_prefix(1);
    if (letter == '"' || letter == '\'') return take_quoted(line, letter, word);
    word += letter;
  }
  return true;
}

}  // namespace

bool convert_inline(std::string_view line, std::string& request) {
  std::vector<std::string> words;
  for (;;) {
    while (!line.empty() && is_space(line.front())) line.remove_prefix(1);
    if (line.empty()) break;
    if (!take_word(line, words.emplace_back())) return false;
  }
  append_request(request, std::vector<std::string_view>(words.begin(), words.end()));
  return true;
}

}  // namespace piccolo::store
