#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>

#include "store/reference/expected_reply.hpp"
#include "store/reference/reference.hpp"
#include "store/reference/reference_collections.hpp"

namespace piccolo::sim {
namespace {

std::string expect_of_all_keys(const ReferenceRead& read, const CommandWords& words) {
  std::vector<std::string> keys = read.data.keys(words.size() > 1 ? words[1] : "*", read.after);
  if (words[0] == "DBSIZE") return resp_integer(std::ssize(keys));
  for (std::string& key : keys) key = resp_bulk(key);
  if (words[0] == "KEYS") return any_order_of(keys);
  return keys.empty() ? resp_value(nullptr, read.protocol) : any_one_of(keys);
}

std::string expect_values(const ReferenceRead& read, const CommandWords& words) {
  std::vector<std::string> values;
  for (std::size_t key = 1; key < words.size(); ++key) {
    const ReferenceData::Item* const item = read.data.find(words[key], read.after);
    const bool is_string = item != nullptr && item->type == "string";
    if (item != nullptr && !is_string && words[0] == "GET") return resp_wrong_type;
    values.push_back(resp_value(is_string ? &item->value : nullptr, read.protocol));
  }
  return words[0] == "GET" ? values[0] : resp_array(values);
}

std::string expect_count(const ReferenceRead& read, const CommandWords& words) {
  return resp_integer(std::count_if(words.begin() + 1, words.end(), [&](const std::string& key) {
    return read.data.find(key, read.after) != nullptr;
  }));
}

std::string expect_time(const ReferenceRead& read, const CommandWords& words) {
  const ReferenceData::Item* const item = read.data.find(words[1], read.after);
  if (item == nullptr || !item->deadline) return resp_integer(item == nullptr ? -2 : -1);
  const auto in_unit = [&words](std::int64_t ms) {
    return words[0].starts_with('P') ? ms : (ms + 500) / 1000;
  };
  if (words[0].ends_with("TIME")) return resp_integer(in_unit(item->deadline->wall_ms));
  const std::int64_t left = item->deadline->store_ms - read.data.time_ms(read.after);
  const std::int64_t most = in_unit(std::max<std::int64_t>(left, 1));
  return read.is_logged ? resp_integer(most) : any_integer(in_unit(1), most);
}

std::string expect_part(const ReferenceRead& read, const CommandWords& words) {
  const ReferenceData::Item* const item = read.data.find(words[1], read.after);
  if (item != nullptr && item->type != "string") return resp_wrong_type;
  const std::string_view value = item == nullptr ? std::string_view() : item->value;
  if (words[0] == "STRLEN") return resp_integer(std::ssize(value));
  const auto first = static_cast<std::size_t>(strict_integer(words[2]).value_or(0));
  if (words[0] == "GETBIT") {
    const unsigned byte =
        first / 8 < value.size() ? static_cast<unsigned char>(value[first / 8]) : 0U;
    return resp_integer((byte >> (7 - first % 8)) & 1U);
  }
  // The last position is -1, or not before the first.
  const std::int64_t last = strict_integer(words[3]).value_or(0);
  const std::size_t end = last < 0 ? value.size() : static_cast<std::size_t>(last) + 1;
  return resp_bulk(first < value.size() ? value.substr(first, end - first) : "");
}

std::string expect_property(const ReferenceRead& read, const CommandWords& words) {
  const ReferenceData::Item* const item = read.data.find(words.back(), read.after);
  if (words[0] == "TYPE") return "+" + std::string(item == nullptr ? "none" : item->type) + "\r\n";
  if (item == nullptr) return resp_value(nullptr, read.protocol);
  return resp_integer(words[0] == "FENCE" ? item->fence
                                          : read.data.bytes_of(words.back(), *item, read.after));
}

std::string expect_any(const ReferenceRead&, const CommandWords&) { return any_reply; }
std::string expect_pong(const ReferenceRead&, const CommandWords&) { return "+PONG\r\n"; }
std::string expect_ok(const ReferenceRead&, const CommandWords&) { return resp_okay; }

struct ReadRow {
  std::string_view name;
  std::string (*expect)(const ReferenceRead&, const CommandWords&);
};

constexpr auto read_rows = std::to_array<ReadRow>({
    {"GET", expect_values},
    {"MGET", expect_values},
    {"EXISTS", expect_count},
    {"TOUCH", expect_count},
    {"DBSIZE", expect_of_all_keys},
    {"KEYS", expect_of_all_keys},
    {"RANDOMKEY", expect_of_all_keys},
    {"STRLEN", expect_part},
    {"GETRANGE", expect_part},
    {"SUBSTR", expect_part},
    {"GETBIT", expect_part},
    {"TTL", expect_time},
    {"PTTL", expect_time},
    {"EXPIRETIME", expect_time},
    {"PEXPIRETIME", expect_time},
    {"TYPE", expect_property},
    {"FENCE", expect_property},
    {"MEMORY", expect_property},
    {"TIME", expect_any},
    {"SCAN", expect_any},  // see `KeyScan`
    {"PING", expect_pong},
    {"WATCH", expect_ok},
});

}  // namespace

std::optional<std::int64_t> strict_integer(std::string_view text) {
  std::int64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ec != std::errc() || std::to_string(number) != text) return std::nullopt;
  return number;
}

bool is_reference_read(const CommandWords& words) {
  return is_collection_read(words) ||
         std::ranges::find(read_rows, words[0], &ReadRow::name) != read_rows.end();
}

std::string expect_read(const ReferenceRead& read, const CommandWords& words) {
  if (is_collection_read(words)) return expect_collection_read(read, words);
  return std::ranges::find(read_rows, words[0], &ReadRow::name)->expect(read, words);
}

}  // namespace piccolo::sim
