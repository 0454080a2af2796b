#pragma once

// What the commands on sorted sets have in common.

#include <charconv>
#include <optional>
#include <string_view>

#include "commands/collection.hpp"

namespace piccolo::store {

inline std::optional<Collection> open_sorted_set(const Call& call) {
  return Collection::open(call, call.request[1], ValueType::sorted_set);
}

// Accepts what Redis accepts: a decimal or hexadecimal number within the range, or an infinity.
inline std::optional<double> parse_score(std::string_view text) noexcept {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
  if (is_hex) text.remove_prefix(2);
  double score = 0;
  const auto parsed = std::from_chars(text.begin(), text.end(), score,
                                      is_hex ? std::chars_format::hex : std::chars_format::general);
  if (text.starts_with('-') || parsed.ec != std::errc() || parsed.ptr != text.end() ||
      is_nan(score)) {
    return std::nullopt;
  }
  return is_negative ? -score : score;
}

}  // namespace piccolo::store
