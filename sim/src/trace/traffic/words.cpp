#include "trace/traffic/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim::traffic {
namespace {

constexpr std::string_view white_space = " \t\r\n";

bool continues_character(char c) noexcept {
  return (static_cast<unsigned char>(c) & 0xc0U) == 0x80;
}

std::string_view without_cut_character(std::string_view bytes) {
  for (std::size_t back = 1; back <= std::min<std::size_t>(3, bytes.size()); ++back) {
    const char c = bytes[bytes.size() - back];
    if (continues_character(c)) continue;
    const auto first = static_cast<unsigned char>(c);
    const std::size_t length = first < 0xc2 || first > 0xf4 ? 1
                               : first < 0xe0               ? 2
                               : first < 0xf0               ? 3
                                                            : 4;
    return length > back ? bytes.substr(0, bytes.size() - back) : bytes;
  }
  return bytes;
}

}  // namespace

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

bool is_text(std::string_view bytes, bool is_cut) {
  if (is_cut) bytes = without_cut_character(bytes);
  while (!bytes.empty()) {
    const std::size_t end = std::min(bytes.find_first_of("\t\r\n"), bytes.size());
    if (has_control_characters(bytes.substr(0, end))) return false;
    bytes.remove_prefix(std::min(end + 1, bytes.size()));
  }
  return true;
}

std::size_t character_start(std::string_view text, std::size_t at) noexcept {
  while (at < text.size() && continues_character(text[at])) ++at;
  return std::min(at, text.size());
}

std::string on_one_line(std::string_view text) {
  std::string line;
  for (std::size_t at = text.find_first_not_of(white_space); at != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(white_space, at);
    if (!line.empty()) line += ' ';
    line += text.substr(at, end - at);
    at = text.find_first_not_of(white_space, end);
  }
  return line;
}

std::string shortened(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return one_line(text);
  const std::string safe = without_secrets(text);  // a cut could hide a secret from later masking
  text = safe;
  if (text.size() <= bytes_max) return one_line(text);
  const std::size_t tail = bytes_max / 6;
  return one_line(text.substr(0, character_start(text, bytes_max - tail))) + "..." +
         one_line(text.substr(character_start(text, text.size() - tail)));
}

std::string real_number_text(std::string_view bytes) {
  const std::uint64_t bits = little_endian_number(bytes);
  if (bytes.size() == 8) return fmt::format("{}", std::bit_cast<double>(bits));
  return fmt::format("{}", std::bit_cast<float>(static_cast<std::uint32_t>(bits)));
}

std::string size_text(std::size_t bytes) { return "<" + std::to_string(bytes) + " bytes>"; }

}  // namespace piccolo::sim::traffic
