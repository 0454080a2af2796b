#include "store/checks/apart.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/error.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::sim {
namespace {

store::ReplyValue reply_of_keyspace(store::Keyspace& keyspace, std::string_view command,
                                    std::string_view argument) {
  std::string request;
  store::append_request(request, {command, argument});
  std::string text;
  store::Reply reply(text);
  keyspace.execute(request, reply);
  store::ReplyValue value;
  static_cast<void>(store::parse_reply(text, value));
  return value;
}

// Of the present keys, and of the next change.
std::uint64_t lowest_fencing_number(store::Keyspace& keyspace) {
  std::uint64_t lowest = keyspace.revision();
  const store::ReplyValue keys = reply_of_keyspace(keyspace, "KEYS", "*");
  for (const store::ReplyValue& key : keys.items) {
    const std::int64_t fence = reply_of_keyspace(keyspace, "FENCE", key.text).integer;
    lowest = std::min(lowest, static_cast<std::uint64_t>(fence));
  }
  return lowest;
}

}  // namespace

Task<std::string> check_snapshot_data(store::ServerFiles* files, std::uint64_t data,
                                      bool is_restored) {
  const raft::Index last = files->snapshot().last_included.index;
  if (last == 0) co_return std::string();
  const std::string name = fmt::format("its snapshot after entry {}", last);
  Result<store::SnapshotReader> reader = co_await files->read_snapshot();
  if (!reader) co_return fmt::format("{} cannot be opened: {}", name, error_name(reader.error()));
  store::Keyspace keyspace(0, store::replies_bytes_max, 16);
  std::uint64_t digest_before = 0;
  std::uint64_t revision_before = 0;
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    if (!slice) co_return fmt::format("{} cannot be read: {}", name, error_name(slice.error()));
    if (slice->empty()) break;
    digest_before = keyspace.digest();
    revision_before = keyspace.revision();
    const Result<void> done =
        keyspace.restore({reinterpret_cast<const char*>(slice->data()), slice->size()});
    if (!done) co_return fmt::format("{} cannot be loaded: {}", name, error_name(done.error()));
  }
  constexpr std::uint64_t changes_max = 1'000'000;  // more than any run makes
  if (is_restored && lowest_fencing_number(keyspace) < revision_before + changes_max)
    co_return name + " would repeat fencing numbers of the old store";
  if ((is_restored ? digest_before : keyspace.digest()) == data) co_return std::string();
  co_return name + " differs from the data that the members had after that entry";
}

}  // namespace piccolo::sim
