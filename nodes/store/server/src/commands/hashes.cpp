// The commands on hashes.

#include <fmt/format.h>

#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "commands/collection.hpp"
#include "commands/extended_float.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

std::optional<Collection> open_hash(const Call& call) {
  return Collection::open(call, call.request[1], ValueType::hash);
}

// Returns whether the field is new.
bool put_field(Collection& hash, std::string_view name, std::string_view value) {
  Element* const field = hash.find(name);
  if (field == nullptr) {
    hash.add({name, value});
  } else {
    field->value = value;
  }
  return field == nullptr;
}

std::optional<std::string_view> value_of_field(Collection& hash, std::string_view name) {
  const Element* const field = hash.find(name);
  return field != nullptr ? std::optional(field->value) : std::nullopt;
}

template <bool Counts>
void run_hset(Call& call) {
  const RequestParser& request = call.request;
  if (request.size() % 2 == 1) return call.replies.error(wrong_arity(Counts ? "hset" : "hmset"));
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  std::int64_t added = 0;
  for (std::size_t index = 2; index < request.size(); index += 2) {
    if (put_field(*hash, request[index], request[index + 1])) ++added;
  }
  if (!hash->save("hset")) return;
  if (Counts) return call.replies.integer(added);
  call.replies.ok();
}

void run_hsetnx(Call& call) {
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  if (hash->find(call.request[2]) != nullptr) return call.replies.integer(0);
  hash->add({call.request[2], call.request[3]});
  if (hash->save("hset")) call.replies.integer(1);
}

void run_hdel(Call& call) {
  if (std::optional<Collection> hash = open_hash(call)) erase_named(call, *hash, "hdel");
}

void run_hincrby(Call& call) {
  std::int64_t difference = 0;
  if (!call.integer_at(3, difference)) return;
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  std::int64_t number = 0;
  if (!parse_integer(value_of_field(*hash, call.request[2]).value_or("0"), number)) {
    return call.replies.error("ERR hash value is not an integer");
  }
  if (__builtin_add_overflow(number, difference, &number)) {
    return call.replies.error("ERR increment or decrement would overflow");
  }
  const fmt::format_int text(number);
  put_field(*hash, call.request[2], text.c_str());
  if (hash->save("hincrby")) call.replies.integer(number);
}

void run_hincrbyfloat(Call& call) {
  const std::optional<ExtendedFloat> difference = parse_extended(call.request[3]);
  call.content.add_work(extended_work(call.request[3], difference));
  if (!difference) return call.replies.error("ERR value is not a valid float");
  if (difference->is_infinite) return call.replies.error("ERR value is NaN or Infinity");
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  const std::string_view old = value_of_field(*hash, call.request[2]).value_or("0");
  const std::optional<ExtendedFloat> number = parse_extended(old);
  call.content.add_work(extended_work(old, number));
  if (!number) return call.replies.error("ERR hash value is not a float");
  const ExtendedFloat sum = add_extended(*number, *difference);
  if (sum.is_infinite) return call.replies.error("ERR increment would produce NaN or Infinity");
  const std::string text = format_extended(sum);
  put_field(*hash, call.request[2], text);
  if (hash->save("hincrbyfloat")) call.replies.bulk(text);
}

void run_hget(Call& call) {
  if (auto hash = open_hash(call)) call.reply_read(value_of_field(*hash, call.request[2]));
}

void run_hmget(Call& call) {
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  // All lookups come first, because their work must not depend on the length of the replies.
  std::vector<std::optional<std::string_view>> values;
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    call.count_reply(values.emplace_back(value_of_field(*hash, call.request[index])));
  }
  const std::size_t begin = call.replies.bytes().size();
  call.replies.array(values.size());
  for (const std::optional<std::string_view>& value : values) {
    call.reply_uncounted(value);
    if (call.refuse_long_reply(begin)) return;
  }
}

void run_hexists(Call& call) {
  if (auto hash = open_hash(call))
    call.replies.integer(hash->find(call.request[2]) != nullptr ? 1 : 0);
}

void run_hstrlen(Call& call) {
  std::optional<Collection> hash = open_hash(call);
  if (hash) call.replies.integer(std::ssize(value_of_field(*hash, call.request[2]).value_or("")));
}

void run_hlen(Call& call) {
  if (auto hash = open_hash(call)) call.replies.integer(static_cast<std::int64_t>(hash->size()));
}

template <bool Names, bool Values>
void list_fields(Call& call) {
  std::optional<Collection> hash = open_hash(call);
  if (!hash) return;
  const std::span<const Element> fields = hash->load_all();
  for (const Element& field : fields)
    call.count_listed((Names ? field.name.size() : 0) + (Values ? field.value.size() : 0));
  const std::size_t begin = call.replies.bytes().size();
  if (Names && Values) {
    call.replies.map(fields.size());
  } else {
    call.replies.array(fields.size());
  }
  for (const Element& field : fields) {
    if (call.refuse_long_reply(begin)) return;
    if (Names) call.replies.bulk(field.name);
    if (Values) call.replies.bulk(field.value);
  }
}

void run_hscan(Call& call) { scan_collection(call, ValueType::hash); }

}  // namespace

std::span<const Command> hash_commands() noexcept {
  using command_flag::can_grow;
  static constexpr std::array rows{
      collection_row("hdel", -3, Access::write, run_hdel),
      collection_row("hexists", 3, Access::read, run_hexists),
      collection_row("hget", 3, Access::read, run_hget),
      collection_row("hgetall", 2, Access::read, list_fields<true, true>),
      collection_row("hincrby", 4, Access::write, run_hincrby, can_grow),
      collection_row("hincrbyfloat", 4, Access::write, run_hincrbyfloat, can_grow),
      collection_row("hkeys", 2, Access::read, list_fields<true, false>),
      collection_row("hlen", 2, Access::read, run_hlen),
      collection_row("hmget", -3, Access::read, run_hmget),
      collection_row("hmset", -4, Access::write, run_hset<false>, can_grow),
      collection_row("hscan", -3, Access::read, run_hscan),
      collection_row("hset", -4, Access::write, run_hset<true>, can_grow),
      collection_row("hsetnx", 4, Access::write, run_hsetnx, can_grow),
      collection_row("hstrlen", 3, Access::read, run_hstrlen),
      collection_row("hvals", 2, Access::read, list_fields<false, true>),
  };
  return rows;
}

}  // namespace piccolo::store
