// A server that begins with the data of a backup.

#include <chrono>
#include <span>
#include <string>
#include <utility>

#include "keyspace/revision_jump.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {

namespace {

Task<Result<void>> copy(SnapshotReader& from, SnapshotWriter& to, RevisionJump& jump) {
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await from.next();
    if (!slice) co_return failure(slice.error());
    if (slice->empty()) co_return Result<void>();
    jump.read({reinterpret_cast<const char*>(slice->data()), slice->size()});
    const Result<void> written = co_await to.write(*slice);
    if (!written) co_return written;
  }
}

}  // namespace

// The identity is written last: `open` refuses a folder that has a log or snapshots without it.
Task<Result<void>> ServerFiles::restore(std::string address) {
  const std::string path(backup_path);
  Result<SnapshotReader> backup = co_await SnapshotReader::open(env_.storage, path);
  if (!backup) co_return failure(backup.error());
  const raft::Position last = backup->snapshot().last_included;
  if (last.index == 0) co_return failure(Errc::damaged_data);
  Result<void> done = co_await open_snapshots();  // removes the backup, which stays readable
  if (done) done = co_await vote_file_.create();
  const raft::Vote vote{last.term, 0};  // terms never go back
  if (done) done = co_await vote_file_.write(vote);
  if (!done) co_return done;
  const Result<raft::Log> log = co_await open_log(RecordLog::Extent());
  if (!log) co_return failure(log.error());
  Identity identity = new_identity();
  // Members of the old cluster cannot take part in this one.
  identity.cluster = env_.random.stream("store.cluster", identity.id).next() | 1U;
  raft::Snapshot snapshot;
  snapshot.last_included = last;
  snapshot.configuration.servers.push_back({identity.id, std::move(address), true});
  SnapshotWriter writer(*this, std::move(snapshot));
  RevisionJump revisions;
  done = co_await copy(*backup, writer, revisions);
  const auto now = std::chrono::floor<std::chrono::milliseconds>(env_.clock.wall_now());
  const std::string jump = revisions.slice(now.time_since_epoch().count());
  if (done) done = co_await writer.write(std::as_bytes(std::span(jump)));
  if (done) done = co_await writer.finish();
  if (done) done = co_await join(identity);
  co_return done;
}

}  // namespace piccolo::store
