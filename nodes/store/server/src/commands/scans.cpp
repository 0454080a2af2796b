// The commands that find keys: SCAN, KEYS and RANDOMKEY.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "commands/scan_options.hpp"
#include "keyspace/call.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

// These bound the time for which one command stops the node.
constexpr std::int64_t scan_count_max = 10'000;
constexpr std::uint64_t keys_command_max = 250'000;

// Returns false after it has replied with an error.
bool keep_matching(const Call& call, std::string_view pattern, std::vector<Entry>& entries) {
  NameFilter filter(pattern);
  std::erase_if(entries, [&filter](const Entry& entry) { return !filter.matches(entry.key()); });
  return filter.finish(call);
}

// `begin`: the size of the replies before this command.
void reply_keys(const Call& call, const std::vector<Entry>& entries, std::size_t begin) {
  for (const Entry& entry : entries) call.count_listed(entry.key().size());
  call.replies.array(entries.size());
  for (const Entry& entry : entries) {
    if (call.refuse_long_reply(begin)) return;
    call.replies.bulk(entry.key());
  }
}

// SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]
void run_scan(Call& call) {
  const std::optional<ScanOptions> options = parse_scan_options(call, 1);
  if (!options) return;
  const auto is_wanted = [&options](ValueType type) {
    return !options->type || is_word(*options->type, name_of(type));
  };
  const bool has_collections = call.content.counters().version >= 3;
  const bool can_find =
      is_wanted(ValueType::string) ||
      (has_collections && (is_wanted(ValueType::hash) || is_wanted(ValueType::sorted_set)));
  std::vector<Entry> entries;
  const auto visits = static_cast<std::size_t>(std::min(options->count, scan_count_max));
  const std::uint64_t next = can_find ? call.content.scan(options->cursor, visits, entries) : 0;
  std::erase_if(entries, [&is_wanted](const Entry& entry) { return !is_wanted(entry.type()); });
  if (!keep_matching(call, options->pattern, entries)) return;
  const std::size_t begin = call.replies.bytes().size();
  call.replies.array(2);
  call.replies.bulk(fmt::format_int(next).c_str());
  reply_keys(call, entries, begin);
}

void run_keys(Call& call) {
  constexpr std::uint64_t keys_in_one_step = 10'000;
  if (call.content.size() + call.content.deadlines().passed() > keys_in_one_step && call.put_off())
    return;
  std::vector<Entry> entries;
  if (call.content.size() + call.content.deadlines().passed() > keys_command_max) {
    return call.refuse(
        fmt::format("ERR KEYS would stop a store with more than {} keys for too long: use SCAN",
                    keys_command_max));
  }
  call.content.scan(0, keys_command_max, entries);
  if (keep_matching(call, call.request[1], entries)) {
    reply_keys(call, entries, call.replies.bytes().size());
  }
}

// One of several keys after a random position, because the gaps between keys differ much.
void run_randomkey(Call& call) {
  constexpr std::size_t candidates = 16;
  const std::uint64_t size = call.content.size();
  if (size == 0) return call.replies.null();
  std::vector<Entry> entries;
  std::uint64_t position = call.random() >> (64 - Content::position_bits);
  if (size <= candidates) position = 0;
  std::uint64_t visits = 0;
  while (entries.empty() || (position == 0 && entries.size() < std::min(size, candidates))) {
    if (visits > keys_command_max) {
      return call.replies.error("TRYAGAIN Nearly all keys have just expired, and are being freed.");
    }
    const std::size_t count = std::max(candidates, visits);
    position = call.content.scan(position, count, entries);
    visits += count;
  }
  call.reply_read(entries[call.random() % entries.size()].key());
}

}  // namespace

std::span<const Command> scan_commands() noexcept {
  static constexpr std::array rows{
      Command{CommandId::other, "keys", 2, Access::read, 0, 0, 0, 2, 0, run_keys},
      Command{CommandId::other, "randomkey", 1, Access::read, 0, 0, 0, 2, 0, run_randomkey},
      Command{CommandId::other, "scan", -2, Access::read, 0, 0, 0, 2, 0, run_scan},
  };
  return rows;
}

}  // namespace piccolo::store
