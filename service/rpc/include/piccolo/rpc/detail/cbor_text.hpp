#pragma once

// An encoded message for people: `[7, "hello", {1: true}]`.

#include <fmt/format.h>

#include <bit>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/rpc/detail/cbor.hpp"

namespace piccolo::rpc::detail {

// Returns the text of a string, which can have any bytes.
using StringText = std::function<std::string(std::string_view)>;

inline std::string scalar_text(const Head& head) {
  if (head.major == Major::real) return fmt::format("{}", std::bit_cast<double>(head.argument));
  if (head.major == Major::number) return fmt::format("{}", head.argument);
  if (head.major == Major::negative) {
    return head.argument == UINT64_MAX ? "-18446744073709551616"
                                       : fmt::format("-{}", head.argument + 1);
  }
  if (head.argument == simple_null) return "null";
  return head.argument == simple_true ? "true" : "false";
}

inline bool append_item_text(CborReader& reader, const StringText& strings, unsigned depth,
                             std::string& text) {
  const std::optional<Head> head = reader.head();
  if (!head || depth > nesting_max) return false;
  const bool is_map = head->major == Major::map;
  if (!is_map && head->major != Major::array) {
    text += head->is_string() ? strings(reader.take(head->argument)) : scalar_text(*head);
    return true;
  }
  text += is_map ? '{' : '[';
  for (std::uint64_t item = 0; item < head->items(); ++item) {
    if (item > 0) text += is_map && item % 2 == 1 ? ": " : ", ";
    if (!append_item_text(reader, strings, depth + 1, text)) return false;
  }
  text += is_map ? '}' : ']';
  return true;
}

// Nothing unless the bytes are exactly one item.
inline std::optional<std::string> cbor_text(std::string_view bytes, const StringText& strings) {
  CborReader reader(bytes);
  std::string text;
  if (!append_item_text(reader, strings, 0, text) || !reader.is_at_end()) return std::nullopt;
  return text;
}

}  // namespace piccolo::rpc::detail
