// The commands that find keys: SCAN, KEYS and RANDOMKEY.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <vector>

#include "keyspace/call.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/glob.hpp"

namespace piccolo::store {
namespace {

// These bound the time for which one command stops the node.
constexpr std::int64_t scan_count_max = 10'000;
constexpr std::uint64_t keys_command_max = 250'000;
constexpr std::int64_t glob_steps_max = 20'000'000;

// Returns false after it has replied with an error.
bool keep_matching(const Call& call, std::string_view pattern, std::vector<Entry>& entries) {
  std::int64_t steps_left = glob_steps_max;
  bool is_too_slow = false;
  std::erase_if(entries, [&](const Entry& entry) {
    const std::optional<bool> matches = match_glob(pattern, entry.key(), steps_left);
    is_too_slow = is_too_slow || !matches;
    return !matches.value_or(false);
  });
  call.content.add_work(4 * static_cast<std::uint64_t>(glob_steps_max - steps_left));
  if (is_too_slow) {
    call.replies.error(
        fmt::format("ERR matching the pattern takes more than {} steps: use fewer wildcards, or "
                    "SCAN with a lower COUNT",
                    glob_steps_max));
  }
  return !is_too_slow;
}

// `begin`: the size of the replies before this command.
void reply_keys(const Call& call, const std::vector<Entry>& entries, std::size_t begin) {
  call.replies.array(entries.size());
  for (const Entry& entry : entries) {
    if (call.refuse_long_reply(begin)) return;
    call.replies.bulk(entry.key());
  }
}

std::optional<std::uint64_t> parse_cursor(std::string_view text) noexcept {
  std::uint64_t cursor = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, cursor);
  const bool is_valid =
      parsed.ec == std::errc() && parsed.ptr == end && cursor >> Content::position_bits == 0;
  return is_valid ? std::optional(cursor) : std::nullopt;
}

// SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]
void run_scan(Call& call) {
  const RequestParser& request = call.request;
  const std::optional<std::uint64_t> cursor = parse_cursor(request[1]);
  if (!cursor) return call.replies.error("ERR invalid cursor");
  std::string_view pattern = "*";
  std::int64_t count = 10;
  bool wants_strings = true;
  for (std::size_t index = 2; index < request.size(); index += 2) {
    if (index + 1 == request.size()) return call.replies.error(syntax_error);
    if (is_word(request[index], "count")) {
      if (!call.integer_at(index + 1, count)) return;
      if (count < 1) return call.replies.error(syntax_error);
    } else if (is_word(request[index], "match")) {
      pattern = request[index + 1];
    } else if (is_word(request[index], "type")) {
      wants_strings = is_word(request[index + 1], "string");
    } else {
      return call.replies.error(syntax_error);
    }
  }
  std::vector<Entry> entries;
  const auto visits = static_cast<std::size_t>(std::min(count, scan_count_max));
  const std::uint64_t next = wants_strings ? call.content.scan(*cursor, visits, entries) : 0;
  if (!keep_matching(call, pattern, entries)) return;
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
    return call.replies.error(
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
