// A server that begins with the data of a backup.

#include <functional>
#include <span>
#include <string>
#include <utility>

#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {

namespace {

Task<Result<void>> copy(SnapshotReader& from, SnapshotWriter& to,
                        const std::function<std::string(std::string&)>& edit) {
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await from.next();
    if (!slice) co_return failure(slice.error());
    std::string bytes(reinterpret_cast<const char*>(slice->data()), slice->size());
    const std::string more = edit(bytes);
    Result<void> written;
    if (!bytes.empty()) written = co_await to.write(std::as_bytes(std::span(bytes)));
    if (written && !more.empty()) written = co_await to.write(std::as_bytes(std::span(more)));
    if (!written || slice->empty()) co_return written;
  }
}

}  // namespace

Task<Result<void>> ServerFiles::restore_with(
    std::string address, std::function<std::string(std::string_view slice)> append) {
  return restore_edited(std::move(address), std::move(append));
}

// The identity is written last: `open` refuses a directory that has a log or snapshots without it.
Task<Result<void>> ServerFiles::restore_edited(
    std::string address, std::function<std::string(std::string& slice)> edit) {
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
  done = co_await copy(*backup, writer, edit);
  if (done) done = co_await writer.finish();
  if (done) done = co_await join(identity);
  co_return done;
}

}  // namespace piccolo::store
