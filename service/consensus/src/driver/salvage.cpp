#include "piccolo/consensus/detail/salvage.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>
#include <vector>

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::consensus {
namespace {

Task<Result<void>> load_remains(ServerFiles* files, Salvager* machine, std::string* problem) {
  if (files->snapshot().last_included.index == 0) co_return Result<void>();
  Result<SnapshotReader> reader = co_await files->read_snapshot();
  if (!reader) co_return failure(reader.error());
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    if (slice && slice->empty()) break;
    const Result<void> done =
        slice ? machine->restore({reinterpret_cast<const char*>(slice->data()), slice->size()})
              : Result<void>(failure(slice.error()));
    if (done) continue;
    *problem = fmt::format("{}: {}", reader->place(), in_words(done.error()));
    co_return done;
  }
  machine->end_restore();
  co_return Result<void>();
}

Result<void> apply_remains(const raft::Stored& stored, Salvager& machine, std::string& problem) {
  for (raft::Index index = stored.snapshot.last_included.index; index < stored.log.last_index();) {
    const raft::Entry& entry = stored.log[++index];
    const bool is_command = entry.kind == raft::Entry::Kind::command;
    const std::string what = is_command ? machine.apply(*entry.data) : unknown_in_entry(entry);
    if (what.empty()) continue;
    problem = fmt::format("entry {} of the log has {}", index, what);
    return failure(Errc::unknown_version);
  }
  return {};
}

// A restore replaces the members. They only show which group the backup belongs to.
raft::Snapshot snapshot_after(const raft::Stored& stored) {
  raft::Snapshot snapshot{stored.log.last(), stored.snapshot.configuration};
  for (raft::Index index = stored.log.last_index(); index > stored.snapshot.last_included.index;
       --index) {
    const raft::Entry& entry = stored.log[index];
    if (entry.kind != raft::Entry::Kind::configuration) continue;
    snapshot.configuration = raft::configuration_from(*entry.data).value_or(raft::Configuration());
    break;
  }
  return snapshot;
}

Task<Result<void>> write_remains(ServerFiles* files, Salvager* machine,
                                 const raft::Stored* stored) {
  raft::Snapshot snapshot = snapshot_after(*stored);
  SnapshotWriter writer(*files, std::move(snapshot));
  machine->begin_snapshot();
  for (std::string slice; machine->next_slice(slice); slice.clear()) {
    const Result<void> written = co_await writer.write(std::as_bytes(std::span(slice)));
    if (!written) co_return written;
  }
  co_return co_await writer.finish();
}

}  // namespace

Task<Result<void>> salvage(Env& env, std::string application, Salvager* machine, Remains* result) {
  constexpr std::uint64_t segment_bytes = std::uint64_t{64} << 20U;
  ServerFiles files(env, segment_bytes, std::move(application));
  const Result<raft::Stored> stored = co_await files.open_remains();
  result->problem = files.problem();
  if (!stored) co_return failure(stored.error());
  result->last = stored->log.last();
  result->is_outvoted = files.standing().is_outvoted;
  if (result->last.index == 0) co_return failure(std::errc::no_message_available);
  Result<void> done = co_await load_remains(&files, machine, &result->problem);
  if (done) done = apply_remains(*stored, *machine, result->problem);
  if (done) done = co_await write_remains(&files, machine, &*stored);
  result->path = store::snapshot_path(result->last.index);
  co_return done;
}

}  // namespace piccolo::consensus
