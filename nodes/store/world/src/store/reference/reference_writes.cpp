#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "store/reference/expected_reply.hpp"
#include "store/reference/reference.hpp"
#include "store/reference/reference_collections.hpp"
#include "store/reference/reference_scripts.hpp"

namespace piccolo::sim {
namespace {

using KeyDeadline = std::optional<ReferenceData::Deadline>;

// A request, and a copy of its first key as it was before.
class WriteCall {
 public:
  WriteCall(const ReferenceWrite& of, const CommandWords& request)
      : write(of), data(of.data), words(request), name(request[0]) {
    if (const auto* const item = words.size() > 1 ? find(words[1]) : nullptr) {
      value = item->value;
      deadline = item->deadline;
      type = item->type;
      exists = true;
    }
  }

  const ReferenceData::Item* find(const std::string& key) const {
    return data.find(key, data.entry());
  }
  std::int64_t number(std::size_t word) const { return strict_integer(words[word]).value_or(0); }
  // Its position, or 0. No key or value of the workload looks like an option.
  std::size_t option(std::string_view word) const {
    const auto found = std::find(words.begin() + 1, words.end(), word);
    return found == words.end() ? 0 : static_cast<std::size_t>(found - words.begin());
  }
  bool has(std::string_view word) const { return option(word) != 0; }
  std::string old_value() const { return resp_value(exists ? &value : nullptr, write.protocol); }

  // `form`: EX, PX, EXAT or PXAT.
  ReferenceData::Deadline deadline_at(std::string_view form, std::size_t word) const {
    const std::int64_t ms = number(word) * (form.starts_with('P') ? 1 : 1000);
    const std::int64_t life = form.ends_with("AT") ? ms - data.wall_ms() : ms;
    return {data.time_ms(data.entry()) + life, data.wall_ms() + life, life, write.sent_at};
  }
  KeyDeadline deadline_of_options() const {
    for (const std::string_view form : {"EX", "PX", "EXAT", "PXAT"}) {
      if (has(form)) return deadline_at(form, option(form) + 1);
    }
    return std::nullopt;
  }
  bool grows_at_quota(const std::string& to) const {
    const ReferenceData::Item* const stored = data.find(words[1], data.entry());
    return write.is_full() &&
           to.size() > (stored != nullptr ? data.value_bytes_of(*stored, data.entry()) : 0);
  }

  bool needs_string() const {
    constexpr std::array others{"MSET",   "MSETNX",   "SETNX", "SETEX",  "PSETEX",  "COPY",
                                "RENAME", "RENAMENX", "DEL",   "UNLINK", "PERSIST", "PUBLISH"};
    if (name == "SET" || name == "DELEX") return has("GET") || has("IFEQ") || has("IFNE");
    return std::ranges::count(others, name) == 0 && !name.contains("EXPIRE");
  }

  bool compares_as_asked() const {
    if (has("IFEQ")) return exists && value == words[option("IFEQ") + 1];
    return !has("IFNE") || !exists || value != words[option("IFNE") + 1];
  }

  void set(const std::string& to, const KeyDeadline& end) const {
    data.put(words[1], to, end, "set");
    if (end) data.notify("expire", words[1]);
    if (end && end->life_ms < 0) data.erase(words[1], "expired");
  }
  void expire(const ReferenceData::Deadline& end) const {
    if (end.life_ms > 0) return data.put(words[1], value, end, "expire", type);
    data.erase(words[1], "del");
  }
  void edit(std::string to, std::string_view event) const {
    data.put(words[1], std::move(to), deadline, event);
  }

  const ReferenceWrite& write;
  ReferenceData& data;
  const CommandWords& words;
  const std::string& name;
  bool exists = false;
  std::string_view type = "string";
  std::string value;
  KeyDeadline deadline;
};

std::string expect_set(const WriteCall& call) {
  const bool sets = !call.has(call.exists ? "NX" : "XX") && call.compares_as_asked();
  if (sets && call.grows_at_quota(call.words[2])) return any_error_with(out_of_memory);
  if (sets && call.has("KEEPTTL")) {
    call.edit(call.words[2], "set");
  } else if (sets) {
    call.set(call.words[2], call.deadline_of_options());
  }
  if (call.name == "GETSET" || call.has("GET")) return call.old_value();
  return sets ? resp_okay : resp_value(nullptr, call.write.protocol);
}

std::string expect_setex(const WriteCall& call) {
  if (call.grows_at_quota(call.words[3])) return any_error_with(out_of_memory);
  call.set(call.words[3], call.deadline_at(call.name == "SETEX" ? "EX" : "PX", 2));
  return resp_okay;
}

std::string expect_mset(const WriteCall& call) {
  const bool only_new = call.name.ends_with("NX");
  for (std::size_t key = 1; only_new && key < call.words.size(); key += 2) {
    if (call.find(call.words[key]) != nullptr) return resp_integer(0);
  }
  for (std::size_t key = 1; key < call.words.size(); key += 2)
    call.data.put(call.words[key], call.words[key + 1], std::nullopt, "set");
  return only_new ? resp_integer(1) : resp_okay;
}

// The key of INCRBYFLOAT has only integers.
std::string expect_addition(const WriteCall& call) {
  const std::int64_t amount =
      (call.words.size() == 2 ? 1 : call.number(2)) * (call.name.starts_with('I') ? 1 : -1);
  const std::optional<std::int64_t> number = call.exists ? strict_integer(call.value) : 0;
  if (!number) return "-ERR value is not an integer or out of range\r\n";
  if (amount > 0 ? *number > INT64_MAX - amount : *number < INT64_MIN - amount)
    return "-ERR increment or decrement would overflow\r\n";
  const bool is_float = call.name == "INCRBYFLOAT";
  const std::string sum = std::to_string(*number + amount);
  call.edit(sum, is_float ? "incrbyfloat" : "incrby");
  return is_float ? resp_bulk(sum) : resp_integer(*number + amount);
}

std::string expect_overwrite(const WriteCall& call) {
  const bool appends = call.name == "APPEND";
  const std::string& part = call.words.back();
  std::string value = call.value;
  if (!appends && part.empty()) return resp_integer(std::ssize(value));
  if (!appends && call.words[2] == offset_beyond_limit)
    return any_error_with("string exceeds maximum allowed size");
  const std::size_t offset = appends ? value.size() : static_cast<std::size_t>(call.number(2));
  value.resize(std::max(value.size(), offset + part.size()));
  value.replace(offset, part.size(), part);
  call.edit(value, appends ? "append" : "setrange");
  return resp_integer(std::ssize(value));
}

std::string expect_setbit(const WriteCall& call) {
  const auto bit = static_cast<std::size_t>(call.number(2));
  const unsigned mask = 0x80U >> (bit % 8);
  std::string value = call.value;
  value.resize(std::max(value.size(), bit / 8 + 1));
  const unsigned old = static_cast<unsigned char>(value[bit / 8]);
  value[bit / 8] = static_cast<char>(call.number(3) == 1 ? old | mask : old & ~mask);
  if (value != call.value) call.edit(value, "setbit");
  return resp_integer((old & mask) != 0 ? 1 : 0);
}

std::string expect_del(const WriteCall& call) {
  std::int64_t count = 0;
  for (std::size_t key = 1; key < call.words.size(); ++key)
    count += call.data.erase(call.words[key], "del") ? 1 : 0;
  return resp_integer(count);
}

std::string expect_delex(const WriteCall& call) {
  const bool is_erased = call.compares_as_asked() && call.data.erase(call.words[1], "del");
  return call.name == "GETDEL" ? call.old_value() : resp_integer(is_erased ? 1 : 0);
}

std::string expect_flush(const WriteCall& call) {
  call.data.erase_all();
  return resp_okay;
}

// The two keys differ.
std::string expect_move(const WriteCall& call) {
  const bool copies = call.name == "COPY";
  if (!call.exists) return copies ? resp_integer(0) : "-ERR no such key\r\n";
  const bool replaces = call.name == "RENAME" || call.has("REPLACE");
  if (!replaces && call.find(call.words[2]) != nullptr) return resp_integer(0);
  if (!copies) call.data.erase(call.words[1], "rename_from");
  call.data.put(call.words[2], call.value, call.deadline, copies ? "copy_to" : "rename_to",
                call.type);
  return call.name == "RENAME" ? resp_okay : resp_integer(1);
}

std::string expect_expire(const WriteCall& call) {
  const bool is_absolute = call.name.ends_with("AT");
  const std::string form =
      std::string(call.name[0] == 'P' ? "PX" : "EX") + (is_absolute ? "AT" : "");
  ReferenceData::Deadline end = call.deadline_at(form, 2);
  const auto end_ms = [is_absolute](const KeyDeadline& of) {
    return !of ? INT64_MAX : is_absolute ? of->wall_ms : of->store_ms;
  };
  if (!call.exists || call.has(call.deadline ? "NX" : "XX") ||
      (call.has("GT") && end_ms(end) <= end_ms(call.deadline)) ||
      (call.has("LT") && end_ms(end) >= end_ms(call.deadline)))
    return resp_integer(0);
  // After a step of the wall clock, GT must still not shorten the life.
  if (call.has("GT") && call.deadline && end.store_ms < call.deadline->store_ms) {
    const std::int64_t life = call.deadline->store_ms - call.data.time_ms(call.data.entry());
    end = {call.deadline->store_ms, end.wall_ms, life, end.sent_at};
  }
  call.expire(end);
  return resp_integer(1);
}

std::string expect_getex(const WriteCall& call) {
  const bool persists = call.deadline && (call.name == "PERSIST" || call.has("PERSIST"));
  if (persists) call.data.put(call.words[1], call.value, std::nullopt, "persist", call.type);
  if (const KeyDeadline end = call.deadline_of_options(); end && call.exists) call.expire(*end);
  return call.name == "GETEX" ? call.old_value() : resp_integer(persists ? 1 : 0);
}

// Only the receivers on the client's own node count.
std::string expect_publish(const WriteCall& call) {
  call.data.publish(call.words[1], call.words[2]);
  return any_integer(0, 4);
}

std::string expect_of_script(const WriteCall& call) {
  return expect_script_command(call.write, call.words);
}

struct WriteRow {
  std::string_view name;
  std::string (*expect)(const WriteCall&);
  bool can_grow = false;
};

constexpr auto write_rows = std::to_array<WriteRow>({
    {"SET", expect_set, true},
    {"GETSET", expect_set, true},
    {"SETEX", expect_setex, true},
    {"PSETEX", expect_setex, true},
    {"MSET", expect_mset, true},
    {"MSETNX", expect_mset, true},
    {"SETNX", expect_mset, true},
    {"INCR", expect_addition, true},
    {"INCRBY", expect_addition, true},
    {"DECR", expect_addition, true},
    {"DECRBY", expect_addition, true},
    {"INCRBYFLOAT", expect_addition, true},
    {"APPEND", expect_overwrite, true},
    {"SETRANGE", expect_overwrite, true},
    {"SETBIT", expect_setbit, true},
    {"COPY", expect_move, true},
    {"RENAME", expect_move},
    {"RENAMENX", expect_move},
    {"DEL", expect_del},
    {"UNLINK", expect_del},
    {"DELEX", expect_delex},
    {"GETDEL", expect_delex},
    {"FLUSHDB", expect_flush},
    {"FLUSHALL", expect_flush},
    {"EXPIRE", expect_expire},
    {"PEXPIRE", expect_expire},
    {"EXPIREAT", expect_expire},
    {"PEXPIREAT", expect_expire},
    {"GETEX", expect_getex},
    {"PERSIST", expect_getex},
    {"PUBLISH", expect_publish},
    {"EVAL", expect_of_script},
    {"EVALSHA", expect_of_script},
    {"EVAL_RO", expect_of_script},
    {"EVALSHA_RO", expect_of_script},
    {"SCRIPT", expect_of_script},
});

}  // namespace

bool can_grow(const CommandWords& words) {
  const auto* const row = std::ranges::find(write_rows, words[0], &WriteRow::name);
  return row != write_rows.end() ? row->can_grow : can_grow_collection(words);
}

std::string expect_write(const ReferenceWrite& write, const CommandWords& words) {
  const auto* const row = std::ranges::find(write_rows, words[0], &WriteRow::name);
  if (is_reference_read(words))
    return expect_read({write.data, write.protocol, write.data.entry(), true}, words);
  const WriteCall call(write, words);
  const bool may_renew =
      write.data.version() >= 3 && call.deadline &&
      (row == write_rows.end() || words[0] == "SET" || words[0].ends_with("SETEX"));
  if (can_grow(words) && write.is_full() && !may_renew) return any_error_with(out_of_memory);
  if (row == write_rows.end()) return expect_collection_write(write, words);
  return call.type != "string" && call.needs_string() ? resp_wrong_type : row->expect(call);
}

}  // namespace piccolo::sim
