#include "member/restore.hpp"

#include <utility>

#include "piccolo/core/error.hpp"

namespace piccolo::replication::detail {
namespace {

std::string complaint_for(const std::error_code& error) {
  if (error == Errc::damaged_data) return "is damaged or incomplete, or is no backup at all";
  if (error == Errc::unknown_version) return "was written by a newer release of Piccolo";
  return "cannot be restored: " + error_name(error);
}

}  // namespace

Task<std::string> load_snapshot(store::SnapshotReader* reader, State* state) {
  try {
    for (;;) {
      const Result<std::vector<std::byte>> slice = co_await reader->next();
      if (!slice) co_return complaint_for(slice.error());
      if (slice->empty()) break;
      state->restore({reinterpret_cast<const char*>(slice->data()), slice->size()});
    }
    state->end_restore();
  } catch (const Unreadable& error) {
    co_return std::string("has ") + error.what();
  } catch (const MachineFailed& error) {
    co_return std::string("cannot be loaded, because ") + error.what();
  }
  co_return std::string();
}

Task<std::string> restore_backup(Env& env, std::string application, std::string address,
                                 State* state) {
  constexpr std::uint64_t segment_bytes = 4096;  // the log stays empty
  std::string path(store::ServerFiles::backup_path);
  Result<store::SnapshotReader> reader =
      co_await store::SnapshotReader::open(env.storage, std::move(path));
  if (!reader) co_return complaint_for(reader.error());
  const std::string complaint = co_await load_snapshot(&*reader, state);
  if (!complaint.empty()) co_return complaint;
  store::ServerFiles files(env, segment_bytes, std::move(application));
  Task<Result<void>> restoring =
      files.restore_with(std::move(address), [](std::string_view) { return std::string(); });
  const Result<void> done = co_await std::move(restoring);
  co_return done ? std::string() : complaint_for(done.error());
}

}  // namespace piccolo::replication::detail
