#pragma once

// An encoded message for people: `[7, "hello", {1: true}]`.

#include <fmt/format.h>

#include <bit>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/rpc/detail/cbor.hpp"
#include "piccolo/rpc/detail/message_shapes.hpp"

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

// Is called with the name of a field before its value is shown.
using FieldBegins = std::function<void(std::string_view name)>;

struct TextStyle {
  const StringText& strings;
  const FieldBegins& field_begins;
};

// Returns the head of the item, or nothing if the bytes are not valid.
inline std::optional<Head> append_item_text(CborReader& reader, const TextStyle& style, Shape shape,
                                            unsigned depth, std::string& text) {
  const std::optional<Head> head = reader.head();
  if (!head || depth > nesting_max) return std::nullopt;
  const bool is_map = head->major == Major::map;
  if (!is_map && head->major != Major::array) {
    text += head->is_string() ? style.strings(reader.take(head->argument)) : scalar_text(*head);
    return head;
  }
  const bool has_braces = is_map || (shape != nullptr && !shape(0, 0).name.empty());
  text += has_braces ? '{' : '[';
  std::uint64_t tag = 0;
  for (std::uint64_t item = 0; item < head->items(); ++item) {
    if (item > 0) text += is_map && item % 2 == 1 ? ": " : ", ";
    const Part part = shape != nullptr ? shape(item, tag) : Part();
    if (!part.name.empty()) text.append(part.name).append(": ");
    if (!part.name.empty() && style.field_begins) style.field_begins(part.name);
    const std::optional<Head> inner = append_item_text(reader, style, part.shape, depth + 1, text);
    if (!inner) return std::nullopt;
    if (item == 0) tag = inner->argument;
  }
  text += has_braces ? '}' : ']';
  return head;
}

// Nothing unless the bytes are exactly one item.
inline std::optional<std::string> cbor_text(std::string_view bytes, const StringText& strings,
                                            Shape shape = nullptr,
                                            const FieldBegins& field_begins = nullptr) {
  CborReader reader(bytes);
  std::string text;
  if (!append_item_text(reader, {strings, field_begins}, shape, 0, text) || !reader.is_at_end())
    return std::nullopt;
  return text;
}

}  // namespace piccolo::rpc::detail
