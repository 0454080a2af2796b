#include "piccolo/config/printable.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace piccolo {
namespace {

// The length in bytes of the first character, or 0 if it must be escaped: a control character, or
// bytes that are not valid UTF-8, because some terminals interpret some of these as control
// characters.
std::size_t printable_prefix(std::string_view text) noexcept {
  const auto byte = [text](std::size_t at) {
    return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U;
  };
  const unsigned first = byte(0);
  if (first < 0x80) return first < 0x20 || first == 0x7f ? 0 : 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const std::size_t length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  for (std::size_t at = 1; at < length; ++at) {
    if ((byte(at) & 0xc0U) != 0x80) return 0;
  }
  if (first == 0xc2 && byte(1) < 0xa0) return 0;  // U+0080 to U+009F: also control characters
  if ((first == 0xe0 && byte(1) < 0xa0) || (first == 0xf0 && byte(1) < 0x90)) return 0;  // overlong
  if ((first == 0xed && byte(1) >= 0xa0) || (first == 0xf4 && byte(1) >= 0x90)) return 0;
  return length;
}

// U+0080 to U+009F.
bool is_wide_control(std::string_view text) noexcept {
  return text.size() >= 2 && text[0] == '\xc2' && static_cast<unsigned char>(text[1]) < 0xa0 &&
         static_cast<unsigned char>(text[1]) >= 0x80;
}

}  // namespace

std::string printable(std::string_view text, std::size_t characters_max) {
  std::string line;
  for (std::size_t characters = 0; !text.empty(); ++characters) {
    if (characters == characters_max) return line + "...";
    std::size_t length = printable_prefix(text);
    if (length > 0) {
      line += text.substr(0, length);
    } else if (text.front() == '\n') {
      line += "\\n";
    } else if (is_wide_control(text)) {
      length = 2;
      line += fmt::format("\\u{:04x}", static_cast<unsigned char>(text[1]));
    } else {
      line += fmt::format("\\x{:02x}", static_cast<unsigned char>(text.front()));
    }
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return line;
}

std::string one_line(std::string_view text) { return printable(text, text.size()); }

std::string printable_lines(std::string_view text) {
  std::string lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines += one_line(text.substr(0, end));
    if (end < text.size()) lines += '\n';
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

bool has_control_characters(std::string_view text) noexcept {
  while (!text.empty()) {
    const std::size_t length = printable_prefix(text);
    if (length == 0) return true;
    text.remove_prefix(length);
  }
  return false;
}

}  // namespace piccolo
