// The commands that treat a value as a number, or read and change a part of it. They keep the
// deadline of the key.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "commands/extended_float.hpp"
#include "keyspace/call.hpp"
#include "keyspace/executor.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

// The key of the request. If it is missing, it has the value `otherwise`. Returns nothing after it
// has replied with an error.
std::optional<Item> item_or(const Call& call, std::string_view otherwise) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  if (!call.check_type(entry)) return std::nullopt;
  return entry != nullptr ? entry->item() : Item{call.request[1], otherwise};
}

void replace_value(const Call& call, const Item& old, std::string_view value,
                   std::string_view event) {
  call.content.set(call.request[1], value, old.expiry);
  call.content.notify(event, call.request[1]);
}

void add_integer(const Call& call, std::int64_t difference) {
  const std::optional<Item> old = item_or(call, "0");
  if (!old) return;
  std::int64_t number = 0;
  if (!parse_integer(old->value, number)) return call.replies.error(not_an_integer);
  if (__builtin_add_overflow(number, difference, &number)) {
    return call.replies.error("ERR increment or decrement would overflow");
  }
  replace_value(call, *old, fmt::format_int(number).c_str(), "incrby");
  call.replies.integer(number);
}

template <int Sign>
void run_incr(Call& call) {
  std::int64_t difference = 1;
  if (call.request.size() == 3) parse_integer(call.request[2], difference);
  add_integer(call, Sign * difference);
}

template <int Sign>
const char* check_incrby(const RequestParser& request) {
  std::int64_t number = 0;
  if (!parse_integer(request[2], number)) return not_an_integer;
  return Sign < 0 && number == INT64_MIN ? "ERR decrement would overflow" : nullptr;
}

void run_incrbyfloat(Call& call) {
  const std::optional<Item> old = item_or(call, "0");
  if (!old) return;
  const std::optional<ExtendedFloat> number = parse_extended(old->value);
  const std::optional<ExtendedFloat> difference = parse_extended(call.request[2]);
  call.content.add_work(extended_work(old->value, number) +
                        extended_work(call.request[2], difference));
  if (!number || !difference) return call.replies.error("ERR value is not a valid float");
  const ExtendedFloat sum = add_extended(*number, *difference);
  if (sum.is_infinite) return call.replies.error("ERR increment would produce NaN or Infinity");
  const std::string text = format_extended(sum);
  replace_value(call, *old, text, "incrbyfloat");
  call.replies.bulk(text);
}

void run_strlen(Call& call) {
  if (const auto item = item_or(call, "")) call.replies.integer(std::ssize(item->value));
}

void run_getrange(Call& call) {
  std::int64_t first = 0;
  std::int64_t last = 0;
  if (!call.integer_at(2, first) || !call.integer_at(3, last)) return;
  const std::optional<Item> item = item_or(call, "");
  if (!item) return;
  const std::string_view value = item->value;
  const std::int64_t size = std::ssize(value);
  if (first < 0 && last < 0 && first > last) return call.replies.bulk("");
  if (first < 0) first = std::max<std::int64_t>(first + size, 0);
  if (last < 0) last = std::max<std::int64_t>(last + size, 0);
  last = std::min(last, size - 1);
  if (first > last) return call.replies.bulk("");
  call.reply_read(
      value.substr(static_cast<std::size_t>(first), static_cast<std::size_t>(last - first + 1)));
}

// Pads the value with zero bytes if needed. Returns its size, or nothing after it has replied.
std::optional<std::int64_t> write_at(const Call& call, const Item& old, std::uint64_t offset,
                                     std::string_view part, std::string_view event) {
  const std::size_t most = call.executor.request_bytes();
  if (offset + part.size() > most) {
    call.refuse(fmt::format("ERR string exceeds maximum allowed size ({} MiB)", most >> 20U));
    return std::nullopt;
  }
  call.content.edit(call.request[1], offset, part, old.expiry);
  call.content.notify(event, call.request[1]);
  return static_cast<std::int64_t>(std::max(old.value.size(), offset + part.size()));
}

void run_append(Call& call) {
  const std::optional<Item> old = item_or(call, "");
  if (!old) return;
  const auto size = write_at(call, *old, old->value.size(), call.request[2], "append");
  if (size) call.replies.integer(*size);
}

void run_setrange(Call& call) {
  std::int64_t offset = 0;
  if (!call.integer_at(2, offset)) return;
  if (offset < 0) return call.replies.error("ERR offset is out of range");
  const std::optional<Item> old = item_or(call, "");
  if (!old) return;
  if (call.request[3].empty()) return call.replies.integer(std::ssize(old->value));
  const auto size =
      write_at(call, *old, static_cast<std::uint64_t>(offset), call.request[3], "setrange");
  if (size) call.replies.integer(*size);
}

struct BitPlace {
  std::size_t byte;
  unsigned mask;
};

// Returns nothing after it has replied with an error. The range is that of Redis.
std::optional<BitPlace> bit_place(const Call& call) {
  std::int64_t offset = 0;
  if (parse_integer(call.request[2], offset) && offset >= 0 && offset <= UINT32_MAX) {
    const auto bit = static_cast<std::size_t>(offset);
    return BitPlace{bit / 8, 0x80U >> bit % 8};
  }
  call.replies.error("ERR bit offset is not an integer or out of range");
  return std::nullopt;
}

unsigned byte_or_zero(std::string_view value, std::size_t index) noexcept {
  return index < value.size() ? static_cast<unsigned char>(value[index]) : 0U;
}

void run_getbit(Call& call) {
  const std::optional<BitPlace> place = bit_place(call);
  if (!place) return;
  const std::optional<Item> item = item_or(call, "");
  if (!item) return;
  const unsigned byte = byte_or_zero(item->value, place->byte);
  call.replies.integer((byte & place->mask) != 0 ? 1 : 0);
}

void run_setbit(Call& call) {
  const std::optional<BitPlace> place = bit_place(call);
  if (!place) return;
  const std::string_view bit = call.request[3];
  if (bit != "0" && bit != "1") {
    return call.replies.error("ERR bit is not an integer or out of range");
  }
  const std::optional<Item> old = item_or(call, "");
  if (!old) return;
  const unsigned before = byte_or_zero(old->value, place->byte);
  const unsigned after = bit == "1" ? before | place->mask : before & ~place->mask;
  const auto byte = static_cast<char>(after);
  const bool changes = after != before || place->byte >= old->value.size();
  if (changes && !write_at(call, *old, place->byte, {&byte, 1}, "setbit")) return;
  call.replies.integer((before & place->mask) != 0 ? 1 : 0);
}

}  // namespace

std::span<const Command> edit_commands() noexcept {
  constexpr CommandId other = CommandId::other;
  using command_flag::can_grow;
  using command_flag::costly;
  static constexpr std::array rows{
      Command{other, "append", 3, Access::write, 1, 1, 1, 2, can_grow, run_append},
      Command{CommandId::decr, "decr", 2, Access::write, 1, 1, 1, 1, can_grow, run_incr<-1>},
      Command{CommandId::decrby, "decrby", 3, Access::write, 1, 1, 1, 1, can_grow, run_incr<-1>,
              check_incrby<-1>},
      Command{other, "getbit", 3, Access::read, 1, 1, 1, 2, 0, run_getbit},
      Command{other, "getrange", 4, Access::read, 1, 1, 1, 2, 0, run_getrange},
      Command{CommandId::incr, "incr", 2, Access::write, 1, 1, 1, 1, can_grow, run_incr<1>},
      Command{CommandId::incrby, "incrby", 3, Access::write, 1, 1, 1, 1, can_grow, run_incr<1>,
              check_incrby<1>},
      Command{other, "incrbyfloat", 3, Access::write, 1, 1, 1, 2, can_grow | costly,
              run_incrbyfloat},
      Command{other, "setbit", 4, Access::write, 1, 1, 1, 2, can_grow | costly, run_setbit},
      Command{other, "setrange", 4, Access::write, 1, 1, 1, 2, can_grow | costly, run_setrange},
      Command{CommandId::strlen, "strlen", 2, Access::read, 1, 1, 1, 1, 0, run_strlen},
      Command{other, "substr", 4, Access::read, 1, 1, 1, 2, 0, run_getrange},
  };
  return rows;
}

}  // namespace piccolo::store
