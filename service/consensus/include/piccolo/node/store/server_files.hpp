#pragma once

// Everything that a member keeps on disk: who it is, its vote, log and snapshot.
//
//   ServerFiles files(env);
//   Result<raft::Stored> stored = co_await files.open();
//   if (!stored) co_return env.log.error("{}", files.problem());
//   raft::Raft raft(files.id(), std::move(*stored));
//
// The actions of a step are performed in this order:
//
//   if (actions.vote) done = co_await files.write_vote(*actions.vote);
//   if (actions.restore) done = co_await received.finish();       // a `SnapshotWriter`
//   if (actions.drop_from != 0) files.drop_from(actions.drop_from);
//   for (the last `actions.appended` entries of the log) files.append(entry);
//
// Meanwhile, another task waits for the disk:
//
//   done = co_await files.log_progress();
//   actions = raft.step(raft::Durable{files.durable()});
//
// Crashes. After a crash or a power loss at any time, `open` finds everything that was reported as
// durable, in a consistent state.
//
// Damage. `open` drops the torn end that a crash can leave. If the files have any other flaw, the
// server may have forgotten a promise, so it must never use its `id` again: see `give_up`.
//
// Errors. A failed write or sync is final: nobody knows what is on the disk. The process must stop,
// and can be started again. A full disk is different: see `is_full`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/core/atomic_file.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/snapshot_files.hpp"
#include "piccolo/node/store/vote_file.hpp"

namespace piccolo {
struct Env;
}

namespace piccolo::store {

// Uses the whole folder of the process. Outlives its tasks.
class ServerFiles {
 public:
  // The log consists of files of this size. Space for a sixteenth of it, or 4 KiB if that is more,
  // is always reserved.
  explicit ServerFiles(Env& env, std::uint64_t segment_bytes = std::uint64_t{64} << 20U);
  // For a member of a replicated state machine. `open` then fails with `foreign_data` if the folder
  // has files of anything but this application.
  ServerFiles(Env& env, std::uint64_t segment_bytes, std::string application);

  // Call it once. All that it gives is durable. A new folder gets a new `id`. Fails with
  // `damaged_data`, with `unknown_version`, and with the errors of `Storage`.
  Task<Result<raft::Stored>> open();
  // After `open` has failed, one line: "log/0000000003, offset 4112: damaged_data".
  const std::string& problem() const noexcept { return problem_; }

  // Instead of `open`, in a folder that has only a backup (`Database::backup`), at `backup_path`.
  // When it completes, this server is the only member of a new cluster with that data, and `open`
  // works. If it fails or is interrupted, `open` refuses the folder. `address` is for later
  // members: "10.0.0.1:19919". Fails with `damaged_data` if the backup is damaged, incomplete or
  // something else, with `unknown_version`, and with the errors of `Storage`. The fencing numbers
  // jump forward, to at least the wall clock in microseconds.
  // The library of the store defines it.
  Task<Result<void>> restore(std::string address);
  // Before `restore`: returns why its fencing numbers could repeat those of another restore, or an
  // empty string. It changes nothing, and fails like `restore`. The library of the store defines
  // it.
  Task<Result<std::string>> check_clock_for_restore();
  // `restore` for any application. `append` sees each slice of the backup, and at last an empty
  // one. It may return a further slice, which is written after that one.
  Task<Result<void>> restore_with(std::string address,
                                  std::function<std::string(std::string_view slice)> append);
  // The same, but `edit` may also change each slice.
  Task<Result<void>> restore_edited(std::string address,
                                    std::function<std::string(std::string& slice)> edit);
  static constexpr std::string_view backup_path = "snapshots/backup";

  // Instead of `open`, in a copy of the directory of a stopped server: changes it so that the log
  // ends before its first damage. Then `problem` names that place, or is empty. Ignores the
  // identity, and only takes the owner from the vote, if that is intact. Fails as `open` if the
  // snapshot is damaged or missing, or if the files belong to another application.
  Task<Result<raft::Stored>> open_remains();

  // After `damaged_data`, while no `ServerFiles` exists. The next `open` moves all files to
  // `damaged_path`, and begins as a new server that `is_repairing`.
  static Task<Result<void>> give_up(Storage& storage);
  bool is_repairing() const noexcept { return is_repairing_; }
  // When it has the data again: removes the damaged files.
  Task<Result<void>> end_repair();
  static constexpr std::string_view damaged_path = "damaged";
  // Whether a server gives this name to files or directories, at any depth. A repair removes no
  // others.
  static bool is_own_name(std::string_view name) noexcept;

  // A random number, drawn when the folder was new. So a server that has lost its files cannot vote
  // as if it still had them.
  raft::ServerId id() const noexcept { return identity_.id; }
  // 0 until the server belongs to one.
  std::uint64_t cluster() const noexcept { return identity_.cluster; }
  Task<Result<void>> set_cluster(std::uint64_t cluster);

  // Completes when the vote is durable. One at a time.
  Task<Result<void>> write_vote(raft::Vote vote);

  // The newest data version that the files may have.
  std::uint32_t data_version() const noexcept { return vote_file_.data_version(); }
  // From then on, older builds refuse the files. Like `write_vote`, and with the present vote.
  Task<Result<void>> raise_data_version(std::uint32_t version, raft::Vote vote) {
    return vote_file_.raise_data_version(version, vote);
  }
  // The same for the format of the replication library.
  std::uint32_t format() const noexcept { return vote_file_.format(); }
  Task<Result<void>> raise_format(std::uint32_t format, raft::Vote vote) {
    return vote_file_.raise_format(format, vote);
  }
  VoteFile::Standing standing() const noexcept { return vote_file_.standing(); }
  // Like `write_vote`.
  Task<Result<void>> write_standing(VoteFile::Standing standing) {
    return vote_file_.write_standing(standing);
  }

  // ---- the log ----

  // Drops this entry, which is behind the snapshot, and all later ones.
  void drop_from(raft::Index index);
  void append(const raft::Entry& entry);

  // Completes when more changes are durable than when it completed the last time. Changes that are
  // made while others are being written become durable together. One at a time.
  Task<Result<void>> log_progress();
  // The log is durable up to here, whatever happens to the changes that are not durable yet. Call
  // it right before the step, so that it knows all changes of the steps before.
  raft::Position durable() const;

  // Until canceled, notes in `log_end_path` how far the log is durable: at most ten times a second,
  // and at the end. So `open` notices if entries have vanished without a trace.
  Task<void> mark_log_end();
  static constexpr std::string_view log_end_path = "log_end";

  // A server must refuse commands of clients while this is true, and ignore entries from its leader
  // (`AppendEntries` with entries, unless one is the first of a leader). Everything else goes on:
  // votes need no new space, and the log has reserved enough for entries that were accepted before,
  // and for those that a new leader needs. If that is used up, changes of the log wait until there
  // is space. It becomes false by itself within a second after there is.
  bool is_full() const noexcept { return log_.is_full(); }

  // Frees space: removes the files of the log that have only entries up to this one. It must not be
  // behind the snapshot.
  Task<Result<void>> drop_log_through(raft::Index index);

  // ---- snapshots; see also `SnapshotWriter` ----

  // The one on disk. Without one, its last entry has index 0.
  const raft::Snapshot& snapshot() const noexcept { return snapshot_; }
  // Fails with `no_such_file_or_directory` if there is none.
  Task<Result<SnapshotReader>> read_snapshot();

 private:
  friend class SnapshotWriter;
  struct Identity {
    std::uint64_t cluster = 0;
    raft::ServerId id = 0;
  };
  using Failure = std::unexpected<std::error_code>;

  Failure failed(std::string_view where, std::error_code why);
  Failure log_failed(std::error_code why);
  Failure vote_failed(std::error_code why);
  Task<Result<void>> check_owner();
  Task<Result<void>> open_damaged();
  Task<Result<void>> open_identity();
  Task<Result<void>> create_identity();
  Identity new_identity() const;
  Task<Result<void>> write_identity(Identity identity);
  Task<Result<void>> join(Identity identity);
  Task<Result<void>> open_snapshots();
  Task<Result<RecordLog::Extent>> check_log_end();
  Task<Result<void>> open_segments(RecordLog::Extent known);
  Task<Result<raft::Log>> open_log(RecordLog::Extent known);
  Task<Result<raft::Log>> read_log();
  Task<Result<bool>> log_continues_snapshot();
  raft::Term term_of(raft::Index index) const;
  void restart_log(raft::Position base);
  void adopt(const raft::Snapshot& snapshot);
  Task<Result<void>> remove_abandoned();

  Env& env_;
  AtomicFile identity_file_;
  VoteFile vote_file_;
  RecordLog log_;
  std::string problem_;
  Identity identity_;
  bool is_repairing_ = false;
  raft::Snapshot snapshot_;

  std::uint64_t writers_ = 0;           // of snapshots, so far
  std::vector<std::string> abandoned_;  // files of those that were not finished

  // Of the log, durable or not:
  raft::Index last_ = 0;
  std::map<raft::Index, raft::Term> terms_;  // from this entry on; for all that are in no snapshot
  std::uint64_t seen_changes_ = 0;           // by `log_progress`
  std::vector<std::byte> record_;
};

}  // namespace piccolo::store
