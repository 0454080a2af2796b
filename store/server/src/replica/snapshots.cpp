// Snapshots: taken by this member, and loaded.

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

// After a full disk. Each attempt to take a snapshot fills the disk again.
constexpr Duration full_disk_pause = std::chrono::seconds(1);

}  // namespace

// ---- taken by this member ----

void Replica::snapshot_if_due() {
  const raft::Index last = raft_->snapshot().last_included.index;
  const std::size_t bytes = raft_->log().bytes(last, applied_);
  if (is_taking_snapshot_ || bytes < snapshot_interval()) return;
  if (env_.clock.now() < no_snapshot_before_) return;
  is_taking_snapshot_ = true;
  tasks_->spawn(take_snapshot());
}

Task<void> Replica::take_snapshot() {
  const Result<void> done = co_await write_snapshot();
  keyspace_.drop_snapshot();
  is_taking_snapshot_ = false;
  has_snapshot_failed_ = !done && done.error() == std::errc::no_space_on_device;
  if (has_snapshot_failed_) {
    no_snapshot_before_ = saturating_add(env_.clock.now(), full_disk_pause);
    const LogLevel level = no_snapshot_.count(env_.clock.now());
    env_.log.log(level, "No snapshot: the disk is full (failed so far: {})", no_snapshot_.times());
    co_return;
  }
  if (done || !is_canceled(done.error())) check(done);
}

Task<Result<void>> Replica::write_snapshot() {
  // Since this task was started, a snapshot of the leader may have replaced the log.
  if (applied_ <= raft_->snapshot().last_included.index) co_return Result<void>();
  PICCOLO_ASSERT(!is_loading_, "a snapshot would be taken of incomplete data");
  const raft::Index last = applied_;
  const raft::Snapshot snapshot{raft_->log().at(last), raft_->configuration_at(last)};
  SnapshotWriter writer(files_, snapshot);
  keyspace_.begin_snapshot();
  std::uint64_t bytes = 0;
  for (std::string slice; keyspace_.next_slice(slice, sizes_.slice_bytes); slice.clear()) {
    Result<void> written = co_await writer.write(std::as_bytes(std::span(slice)));
    // As with much data: writes go on between the slices.
    if (written && bytes == 0 && env_.probes.buggify("slow snapshot"))
      written = co_await env_.clock.sleep_for(config_.store.heartbeat);
    if (!written) co_return written;
    // The data was replaced meanwhile.
    if (is_loading_ || raft_->snapshot().last_included.index >= last) co_return Result<void>();
    bytes += slice.size();
  }
  const Result<void> done = co_await writer.finish();
  if (!done) co_return done;
  env_.probes.reached("snapshot taken");
  snapshot_bytes_ = bytes;
  const raft::Index drop_through = last_unneeded(last);
  events_.try_send(raft::SnapshotTaken{last, drop_through});
  co_return co_await files_.drop_log_through(drop_through);
}

// The last entry that can be dropped after this snapshot.
raft::Index Replica::last_unneeded(raft::Index last_included) const {
  const raft::Log& log = raft_->log();
  const std::uint64_t kept = std::min<std::uint64_t>(sizes_.kept_bytes, config_.store.log_bytes);
  raft::Index index = last_included;
  while (index > log.base().index && log.bytes(index, last_included) < kept) --index;
  if (raft_->role() != raft::Role::leader) return index;
  // As long as they are not much larger than another snapshot, entries are cheaper.
  return transfer_->last_unneeded(index, snapshot_bytes_ + config_.store.log_bytes);
}

// ---- loaded ----

// The data of the snapshot on disk, and again if it is replaced meanwhile.
Task<void> Replica::load_data() {
  for (;;) {
    const Result<void> loaded = co_await load_snapshot();
    check(loaded);
    if (!loaded) co_return;
    if (applied_ == files_.snapshot().last_included.index) break;
  }
  is_loading_ = false;
  waiting_.skip(applied_);
  forwarded_->skip();
  digests_->applied(files_.snapshot().last_included, keyspace_.digest());
  membership_->use_configuration();
  if (observer_ != nullptr) {
    observer_->restored(files_.snapshot().last_included, keyspace_.digest());
  }
  wake();
}

Task<Result<void>> Replica::load_snapshot() {
  keyspace_.clear();
  Result<SnapshotReader> reader = co_await files_.read_snapshot();
  if (!reader && reader.error() == std::errc::no_such_file_or_directory) {
    applied_ = 0;
    co_return Result<void>();
  }
  if (!reader) co_return failure(reader.error());
  snapshot_bytes_ = 0;
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    Result<void> done;
    if (!slice) done = failure(slice.error());
    if (slice && slice->empty()) break;
    const auto* const first = reinterpret_cast<const char*>(slice ? slice->data() : nullptr);
    if (slice) done = keyspace_.restore({first, slice->size()});
    if (!done) {
      env_.log.error("{}: {}", reader->place(), in_words(done.error()));
      co_return done;
    }
    snapshot_bytes_ += slice->size();
  }
  applied_ = reader->snapshot().last_included.index;
  co_return Result<void>();
}

}  // namespace piccolo::store
