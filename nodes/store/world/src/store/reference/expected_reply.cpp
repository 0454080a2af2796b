#include "store/reference/expected_reply.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cstddef>

namespace piccolo::sim {
namespace {

std::int64_t leading_number(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

struct RespItem {
  std::string_view bytes;
  std::string_view line;  // the first one, without the type
  std::vector<RespItem> items;

  char type() const noexcept { return bytes.front(); }
};

RespItem first_item(std::string_view bytes) {
  RespItem item;
  std::size_t end = bytes.find("\r\n") + 2;
  item.line = bytes.substr(1, end - 3);
  const std::int64_t count = leading_number(item.line);
  if (bytes.front() == '$' && count >= 0) end += static_cast<std::size_t>(count) + 2;
  const bool has_items = std::string_view("*&|%").contains(bytes.front());
  while (has_items && std::ssize(item.items) < count * (bytes.front() == '%' ? 2 : 1)) {
    item.items.push_back(first_item(bytes.substr(end)));
    end += item.items.back().bytes.size();
  }
  item.bytes = bytes.substr(0, end);
  return item;
}

bool item_matches(const RespItem& reply, const RespItem& expected, bool is_long) {
  if (is_long && reply.type() == '-' && reply.line.contains("ERR too many long values"))
    return true;
  const auto matches = [is_long](const RespItem& one, const RespItem& other) {
    return item_matches(one, other, is_long);
  };
  switch (expected.type()) {
    case '?':
      return reply.type() != '-';
    case '!':
      return reply.type() == '-' && reply.line.contains(expected.line);
    case '~':
      return reply.type() == ':' && leading_number(reply.line) >= leading_number(expected.line) &&
             leading_number(reply.line) <=
                 leading_number(expected.line.substr(expected.line.find(' ') + 1));
    case '|':
      return std::ranges::count(expected.items, reply.bytes, &RespItem::bytes) > 0;
    case '&':
      return reply.type() == '*' && reply.line == expected.line &&
             std::ranges::is_permutation(reply.items, expected.items, {}, &RespItem::bytes,
                                         &RespItem::bytes);
    case '*':
      return reply.type() == '*' && reply.line == expected.line &&
             std::ranges::equal(reply.items, expected.items, matches);
    default:
      return reply.bytes == expected.bytes;
  }
}

std::string resp_items(char type, const std::vector<std::string>& items) {
  return fmt::format("{}{}\r\n{}", type, items.size(), fmt::join(items, ""));
}

}  // namespace

std::string resp_integer(std::int64_t number) { return fmt::format(":{}\r\n", number); }

std::string resp_bulk(std::string_view value) {
  return fmt::format("${}\r\n{}\r\n", value.size(), value);
}

std::string resp_value(const std::string* value, int protocol) {
  if (value != nullptr) return resp_bulk(*value);
  return protocol == 2 ? "$-1\r\n" : "_\r\n";
}

std::string resp_array(const std::vector<std::string>& items) { return resp_items('*', items); }

std::string resp_null_array(int protocol) { return protocol == 2 ? "*-1\r\n" : "_\r\n"; }

std::string any_integer(std::int64_t least, std::int64_t most) {
  return fmt::format("~{} {}\r\n", least, most);
}

std::string any_error_with(std::string_view text) { return fmt::format("!{}\r\n", text); }

std::string any_order_of(const std::vector<std::string>& items) { return resp_items('&', items); }

std::string any_one_of(const std::vector<std::string>& items) { return resp_items('|', items); }

bool reply_matches(std::string_view reply, std::string_view expected, bool is_long) {
  return reply == expected || item_matches(first_item(reply), first_item(expected), is_long);
}

}  // namespace piccolo::sim
