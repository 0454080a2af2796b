#pragma once

// A snapshot on disk: a file that is written and read in slices, while the server goes on.
//
//   SnapshotWriter writer(files, snapshot);                 // `files`: the server's `ServerFiles`
//   Result<void> done = co_await writer.write(slice);       // for each slice
//   if (done) done = co_await writer.finish();              // now it replaces the old snapshot
//
//   Result<SnapshotReader> reader = co_await files.read_snapshot();
//   Result<std::vector<std::byte>> slice = co_await reader->next();     // empty: the end
//
// Slices of 64 KiB to 1 MiB are best: each has a checksum and costs one write.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::store {

class ServerFiles;

// There can be several at the same time, for example one for a snapshot of this server and one for
// a snapshot from another server. If one is destroyed before `finish` has completed, its file is
// removed later.
class SnapshotWriter {
 public:
  SnapshotWriter(ServerFiles& files, raft::Snapshot snapshot);
  ~SnapshotWriter();
  SnapshotWriter(const SnapshotWriter&) = delete;
  SnapshotWriter& operator=(const SnapshotWriter&) = delete;

  const raft::Snapshot& snapshot() const noexcept { return snapshot_; }

  // `slice` must stay valid until then. After `no_space_on_device`, the space that the snapshot
  // took is free again, and the server can go on; all other errors are final.
  Task<Result<void>> write(std::span<const std::byte> slice);

  // Completes when the snapshot is durable and has replaced the old one. If the old one is as new,
  // it stays. If the log does not contain the last entry of the snapshot, all its entries are
  // dropped: they belong to another history.
  Task<Result<void>> finish();

 private:
  Task<Result<void>> begin();
  Task<Result<void>> add(std::span<const std::byte> slice);
  Task<Result<void>> publish();
  Task<Result<void>> result(Result<void> done);

  ServerFiles& files_;
  const raft::Snapshot snapshot_;
  const std::string path_;  // until it is finished
  bool may_exist_ = false;  // a file at `path_`: also an `open` that was canceled can create it
  File file_;
  std::uint64_t size_ = 0;
  std::error_code error_;
};

// Stays valid when a new snapshot replaces this one.
class SnapshotReader {
 public:
  // Opens the file, and reads which snapshot it has.
  static Task<Result<SnapshotReader>> open(Storage& storage, std::string path);

  const raft::Snapshot& snapshot() const noexcept { return snapshot_; }

  // The next slice as it was written; an empty one at the end. Fails with `damaged_data`.
  Task<Result<std::vector<std::byte>>> next();
  // Instead of `next`: the next part of the file itself, checked. All parts together are a copy of
  // it. An empty one at the end.
  Task<Result<std::vector<std::byte>>> next_part();
  // Where the last slice is: "snapshots/00000000000000000017, offset 16".
  std::string place() const;

 private:
  SnapshotReader(File file, std::string path, std::uint64_t size) noexcept;
  Task<Result<void>> read_beginning();

  File file_;
  std::string path_;
  std::uint64_t size_;
  raft::Snapshot snapshot_;
  std::uint64_t offset_ = 0;          // of the last slice
  std::uint64_t next_ = 0;            // of the next one
  std::vector<std::byte> beginning_;  // as it was checked, until `next_part` returns it
  bool is_copied_ = false;
};

}  // namespace piccolo::store
