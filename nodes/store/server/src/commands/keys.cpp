// The commands that concern keys, whatever their values.

#include <algorithm>
#include <array>
#include <optional>

#include "keyspace/call.hpp"
#include "keyspace/executor.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

bool delete_key(const Call& call, std::string_view key) {
  if (!call.content.erase(key)) return false;
  call.content.notify("del", key);
  return true;
}

void run_del(Call& call) {
  std::int64_t count = 0;
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    if (delete_key(call, call.request[index])) ++count;
  }
  call.replies.integer(count);
}

// DELEX key [IFEQ value | IFNE value]
const char* check_delex(const RequestParser& request) {
  if (request.size() == 2) return nullptr;
  if (request.size() != 4) return "ERR wrong number of arguments for 'delex' command";
  const bool is_known = is_word(request[2], "ifeq") || is_word(request[2], "ifne");
  return is_known ? nullptr : "ERR Invalid condition. Use IFEQ or IFNE";
}

void run_delex(Call& call) {
  const RequestParser& request = call.request;
  if (request.size() > 2 && !call.check_type(call.content.find_entry(request[1]))) return;
  const bool holds = request.size() == 2 ||
                     (call.content.find(request[1]) == request[3]) == is_word(request[2], "ifeq");
  call.replies.integer(holds && delete_key(call, request[1]) ? 1 : 0);
}

void run_exists(Call& call) {
  std::int64_t count = 0;
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    if (call.content.find_entry(call.request[index]) != nullptr) ++count;
  }
  call.replies.integer(count);
}

void run_type(Call& call) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  call.replies.simple(entry != nullptr ? name_of(entry->type()) : "none");
}

void run_fence(Call& call) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  if (entry == nullptr) return call.replies.null();
  call.replies.integer(static_cast<std::int64_t>(call.content.fence_of(*entry)));
}

// MEMORY USAGE key [SAMPLES count]: what the key takes of the quota.
void run_memory(Call& call) {
  const RequestParser& request = call.request;
  if (!is_word(request[1], "usage")) {
    return call.replies.error(unknown_subcommand(request[1], "MEMORY"));
  }
  if (request.size() < 3) return call.replies.error(wrong_arity("memory|usage"));
  if (request.size() != 3 && (request.size() != 5 || !is_word(request[3], "samples"))) {
    return call.replies.error(syntax_error);
  }
  const Entry* const entry = call.content.find_entry(request[2]);
  if (entry == nullptr) return call.replies.null();
  call.replies.integer(static_cast<std::int64_t>(call.content.quota_bytes_of(entry->item())));
}

void run_dbsize(Call& call) {
  call.replies.integer(static_cast<std::int64_t>(call.content.size()));
}

const char* check_flush(const RequestParser& request) {
  const bool good =
      request.size() == 1 ||
      (request.size() == 2 && (is_word(request[1], "sync") || is_word(request[1], "async")));
  return good ? nullptr : syntax_error;
}

void run_flush(Call& call) {
  call.content.erase_all();
  call.replies.ok();
}

// The store has no functions. Programs that reset a server, as in tests, also flush those.
void run_function(Call& call) {
  if (is_word(call.request[1], "list")) return call.replies.array(0);
  if (is_word(call.request[1], "flush")) return call.replies.ok();
  call.replies.error("ERR the store has no functions: use EVAL or SCRIPT LOAD");
}

template <bool Replaces>
void run_rename(Call& call) {
  const std::string_view from = call.request[1];
  const std::string_view to = call.request[2];
  const Entry* const entry = call.content.find_entry(from);
  if (entry == nullptr) return call.replies.error("ERR no such key");
  const bool moves = from != to && (Replaces || call.content.find_entry(to) == nullptr);
  // It is allowed above the quota, as in Redis, but must not become a way to store data in names.
  constexpr std::size_t usual_name = 256;
  if (moves && to.size() > std::max(from.size(), usual_name) && call.is_full()) {
    return call.replies.error(out_of_quota);
  }
  if (moves) {
    const Item item = entry->item();
    call.content.set(to, item.value, item.expiry, item.type);
    call.content.erase(from);
    call.content.notify("rename_from", from);
    call.content.notify("rename_to", to);
  }
  if (Replaces) return call.replies.ok();
  call.replies.integer(moves ? 1 : 0);
}

// An index can take 40 times the work that data version 3 counted. So from version 5 on, the copies
// in a transaction or script count as they did then, and only the first million elements get one.
void copy_indexed(const Call& call, const Item& item, const IndexedElements& elements) {
  constexpr std::uint64_t indexed_elements_max = 1U << 20U;
  Content& content = call.content;
  const std::string encoded = elements.encode();
  const bool is_nested = call.origin != Origin::client && content.counters().version >= 5;
  if (!content.may_index(elements.size()) ||
      (is_nested && call.executor.count_copied(elements.size()) > indexed_elements_max))
    return content.set(call.request[2], encoded, item.expiry, without_index(item.type));
  const std::uint64_t work_before = content.work();
  content.set_indexed(call.request[2], encoded, item.expiry, item.type);
  if (is_nested) content.set_work(work_before + Content::work_per_key + encoded.size());
}

// COPY source destination [DB 0] [REPLACE]
void run_copy(Call& call) {
  const RequestParser& request = call.request;
  bool replaces = false;
  for (std::size_t index = 3; index < request.size(); ++index) {
    if (is_word(request[index], "replace")) {
      replaces = true;
    } else if (is_word(request[index], "db") && index + 1 < request.size()) {
      std::int64_t database = 0;
      if (!call.integer_at(++index, database)) return;
      if (database != 0) return call.replies.error("ERR DB index is out of range");
    } else {
      return call.replies.error(syntax_error);
    }
  }
  if (request[1] == request[2]) {
    return call.replies.error("ERR source and destination objects are the same");
  }
  const Entry* const entry = call.content.find_entry(request[1]);
  if (entry == nullptr || (!replaces && call.content.find_entry(request[2]) != nullptr)) {
    return call.replies.integer(0);
  }
  const Item item = entry->item();
  if (const IndexedElements* const elements = entry->elements()) {
    copy_indexed(call, item, *elements);
  } else {
    call.content.set(request[2], item.value, item.expiry, item.type);
  }
  call.content.notify("copy_to", request[2]);
  call.replies.integer(1);
}

}  // namespace

std::span<const Command> key_commands() noexcept {
  constexpr CommandId other = CommandId::other;
  using command_flag::costly;
  static constexpr std::array rows{
      Command{other, "copy", -3, Access::write, 1, 2, 1, 2, command_flag::can_grow | costly,
              run_copy},
      Command{CommandId::dbsize, "dbsize", 1, Access::read, 0, 0, 0, 1, 0, run_dbsize},
      Command{CommandId::del, "del", -2, Access::write, 1, -1, 1, 1, 0, run_del},
      Command{other, "delex", -2, Access::write, 1, 1, 1, 2, 0, run_delex, check_delex},
      Command{CommandId::exists, "exists", -2, Access::read, 1, -1, 1, 1, 0, run_exists},
      Command{other, "fence", 2, Access::read, 1, 1, 1, 2, 0, run_fence},
      Command{CommandId::flushall, "flushall", -1, Access::write, 0, 0, 0, 1, 0, run_flush,
              check_flush},
      Command{CommandId::flushdb, "flushdb", -1, Access::write, 0, 0, 0, 1, 0, run_flush,
              check_flush},
      Command{other, "function", -2, Access::read, 0, 0, 0, 2, command_flag::not_in_script,
              run_function},
      Command{other, "memory", -2, Access::read, 0, 0, 0, 2, 0, run_memory},
      Command{other, "rename", 3, Access::write, 1, 2, 1, 2, costly, run_rename<true>},
      Command{other, "renamenx", 3, Access::write, 1, 2, 1, 2, costly, run_rename<false>},
      Command{other, "touch", -2, Access::read, 1, -1, 1, 2, 0, run_exists},
      Command{other, "type", 2, Access::read, 1, 1, 1, 2, 0, run_type},
      Command{other, "unlink", -2, Access::write, 1, -1, 1, 2, 0, run_del},
  };
  return rows;
}

}  // namespace piccolo::store
