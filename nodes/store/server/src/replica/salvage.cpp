#include "piccolo/node/store/salvage.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>
#include <vector>

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "replica/entry_check.hpp"

namespace piccolo::store {
namespace {

Task<Result<void>> load_remains(ServerFiles* files, Keyspace* keyspace, std::string* problem) {
  if (files->snapshot().last_included.index == 0) co_return Result<void>();
  Result<SnapshotReader> reader = co_await files->read_snapshot();
  if (!reader) co_return failure(reader.error());
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    if (slice && slice->empty()) co_return Result<void>();
    const Result<void> done =
        slice ? keyspace->restore({reinterpret_cast<const char*>(slice->data()), slice->size()})
              : Result<void>(failure(slice.error()));
    if (done) continue;
    *problem = fmt::format("{}: {}", reader->place(), in_words(done.error()));
    co_return done;
  }
}

Result<void> apply_remains(const raft::Stored& stored, Keyspace& keyspace, std::string& problem) {
  for (raft::Index index = stored.snapshot.last_included.index; index < stored.log.last_index();) {
    const raft::Entry& entry = stored.log[++index];
    const bool is_command = entry.kind == raft::Entry::Kind::command;
    const std::string what = is_command ? unknown_in_command_entry(*entry.data, newest_data_version)
                                        : consensus::unknown_in_entry(entry);
    if (!what.empty()) {
      problem = fmt::format("entry {} of the log has {}", index, what);
      return failure(Errc::unknown_version);
    }
    if (is_command) keyspace.execute(*entry.data);
  }
  return {};
}

// Without members: a restore sets them.
Task<Result<void>> write_remains(ServerFiles* files, Keyspace* keyspace, raft::Position last) {
  raft::Snapshot snapshot;
  snapshot.last_included = last;
  SnapshotWriter writer(*files, std::move(snapshot));
  keyspace->begin_snapshot();
  for (std::string slice; keyspace->next_slice(slice); slice.clear()) {
    const Result<void> written = co_await writer.write(std::as_bytes(std::span(slice)));
    if (!written) co_return written;
  }
  co_return co_await writer.finish();
}

}  // namespace

Task<Result<void>> salvage(Env& env, Salvaged* result) {
  ServerFiles files(env);
  const Result<raft::Stored> stored = co_await files.open_remains();
  result->problem = files.problem();
  if (!stored) co_return failure(stored.error());
  result->last = stored->log.last();
  if (result->last.index == 0) co_return failure(std::errc::no_message_available);
  // As a member, which does not execute the writes that an entry has put off.
  Keyspace keyspace(env.random.stream("store.keys").next(), replies_bytes_max, Keyspace::tables_max,
                    Keyspace::Upgrade::by_header);
  Result<void> done = co_await load_remains(&files, &keyspace, &result->problem);
  if (done) done = apply_remains(*stored, keyspace, result->problem);
  if (done) done = co_await write_remains(&files, &keyspace, result->last);
  result->path = snapshot_path(result->last.index);
  result->keys = keyspace.size();
  co_return done;
}

}  // namespace piccolo::store
