#include "trace/follow/occurrences.hpp"

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "secrets/masking.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim {
namespace {

using traffic::is_digit;

// Whether a word or a number goes on from the value's byte `edge` to its neighbours.
bool goes_on(char edge, char next, char after_next) {
  if (is_digit(edge) && next == '.' && is_digit(after_next)) return true;
  return traffic::is_alphanumeric(edge) && traffic::is_alphanumeric(next);
}

}  // namespace

std::size_t find_value(std::string_view data, std::string_view value, bool is_binary,
                       std::size_t from) {
  constexpr std::size_t numbered_bytes_max = 20;
  if (is_binary && value.size() < binary_bytes_min) return std::string_view::npos;
  const auto byte = [data](std::size_t at) { return at < data.size() ? data[at] : '\0'; };
  for (std::size_t at = data.find(value, from); at != std::string_view::npos;
       at = data.find(value, at + 1)) {
    const std::size_t end = at + value.size();
    if (is_binary && value.size() >= distinct_value_bytes) {
      // But `order-12` is not in `order-123`.
      if (value.size() > numbered_bytes_max || !is_digit(value.back()) || !is_digit(byte(end)))
        return at;
    } else if (!goes_on(value.front(), byte(at - 1), byte(at - 2)) &&
               !goes_on(value.back(), byte(end), byte(end + 1))) {
      return at;
    }
  }
  return std::string_view::npos;
}

std::string excerpt(std::string_view text, std::string_view value, std::size_t bytes_max) {
  const std::string masked = without_secrets(text);  // a cut could hide a secret from later masking
  text = masked;
  const auto part = [text](std::size_t begin, std::size_t end) {
    begin = traffic::character_start(text, begin);
    end = traffic::character_start(text, end);
    return one_line(text.substr(begin, end - begin)) + (end < text.size() ? "..." : "");
  };
  const std::size_t at = find_value(text, value, false);
  if (text.size() <= bytes_max || at == std::string_view::npos) return part(0, bytes_max);
  const std::size_t margin = bytes_max / 8;
  const std::size_t end = at + std::min(value.size(), bytes_max) + margin;
  if (at < bytes_max * 3 / 4) return part(0, std::max(end, bytes_max));
  return part(0, bytes_max / 2) + part(at - margin, end);
}

}  // namespace piccolo::sim
