#include "piccolo/consensus/detail/snapshots.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::consensus {
namespace {

// After a full disk. Each attempt to take a snapshot fills the disk again.
constexpr Duration full_disk_pause = std::chrono::seconds(1);
// More than usual writes have. A log of costly ones ends early, so that a restart takes no longer.
constexpr std::uint64_t work_per_logged_byte = 128;

}  // namespace

Snapshots::Snapshots(const Parts& parts, const SnapshotTransfer& transfer)
    : env_(parts.env),
      settings_(parts.settings),
      sizes_(parts.sizes),
      files_(parts.files),
      raft_(parts.raft),
      steps_(parts.steps),
      progress_(parts.progress),
      transfer_(transfer),
      machine_(parts.machine) {}

// ---- taken by this member ----

void Snapshots::take_if_due() {
  const raft::Index last = raft_.snapshot().last_included.index;
  const std::size_t bytes = raft_.log().bytes(last, progress_.applied);
  if (is_taking_ || std::max(bytes, progress_.replay_work / work_per_logged_byte) < interval())
    return;
  if (env_.clock.now() < not_before_) return;
  is_taking_ = true;
  steps_.spawn(take());
}

Task<bool> Snapshots::take_through(raft::Index index) {
  for (bool is_first = true;; is_first = false) {
    while (is_taking_ || (is_first && is_resting(index))) {
      const auto slept = co_await env_.clock.sleep_for(settings_.heartbeat);
      if (!slept) co_return false;
      // Under heavy writes, one snapshot can directly follow another.
      if (files_.snapshot().last_included.index >= index) co_return true;
    }
    if (files_.snapshot().last_included.index >= index) co_return true;
    if (!is_first) co_return false;
    is_taking_ = true;
    steps_.spawn(take());
  }
}

bool Snapshots::is_resting(raft::Index wanted) const {
  return files_.snapshot().last_included.index < wanted && env_.clock.now() < rested_at_;
}

bool Snapshots::is_log_too_long() const {
  const raft::Index first = raft_.snapshot().last_included.index;
  return raft_.log().bytes(first, raft_.commit_index()) >
         2 * interval() + std::min(raft::Limits().in_flight_bytes, settings_.request_bytes);
}

Task<void> Snapshots::take() {
  const TimePoint began = env_.clock.now();
  const Result<void> done = co_await write();
  const TimePoint now = env_.clock.now();
  rested_at_ = saturating_add(now, std::min(now - began, 10 * settings_.leader_timeout));
  machine_.drop_snapshot();
  is_taking_ = false;
  has_failed_ = !done && done.error() == std::errc::no_space_on_device;
  if (has_failed_) {
    not_before_ = saturating_add(now, full_disk_pause);
    const LogLevel level = failures_.count(now);
    env_.log.log(level, "No snapshot: the disk is full (failed so far: {})", failures_.times());
    co_return;
  }
  if (done || !is_canceled(done.error())) steps_.check(done);
}

Task<Result<void>> Snapshots::write() {
  while (machine_.is_busy()) {
    const Result<void> waited = co_await machine_.until_idle();
    if (!waited) co_return waited;
  }
  // Since this task was started, a snapshot of the leader may have replaced the log.
  if (progress_.applied <= raft_.snapshot().last_included.index) co_return Result<void>();
  PICCOLO_ASSERT(!progress_.is_loading, "a snapshot would be taken of incomplete data");
  const raft::Index last = progress_.applied;
  const raft::Snapshot snapshot{raft_.log().at(last), raft_.configuration_at(last)};
  SnapshotWriter writer(files_, snapshot);
  machine_.begin_snapshot();
  const std::uint64_t replaced_work = progress_.replay_work;
  std::uint64_t bytes = 0;
  while (!machine_.is_snapshot_prepared()) {
    const Result<void> waited = co_await machine_.until_idle();
    if (!waited || is_outdated(last)) co_return waited;
  }
  for (std::string slice;; slice.clear()) {
    const Result<bool> has_slice = machine_.next_slice(slice, sizes_.slice_bytes);
    if (!has_slice) co_return failure(has_slice.error());
    if (!*has_slice) break;
    Result<void> written = co_await writer.write(std::as_bytes(std::span(slice)));
    // As with much data: writes go on between the slices.
    if (written && bytes == 0 && env_.probes.buggify("slow snapshot"))
      written = co_await env_.clock.sleep_for(settings_.heartbeat);
    if (!written) co_return written;
    if (is_outdated(last)) co_return Result<void>();
    bytes += slice.size();
  }
  const Result<void> done = co_await writer.finish();
  if (!done) co_return done;
  env_.probes.reached("snapshot taken");
  bytes_ = bytes;
  progress_.replay_work -= std::min(progress_.replay_work, replaced_work);
  const raft::Index drop_through = last_unneeded(last);
  steps_.post(raft::SnapshotTaken{last, drop_through});
  co_return co_await files_.drop_log_through(drop_through);
}

// Whether a snapshot of the leader has replaced the data since this snapshot began.
bool Snapshots::is_outdated(raft::Index last_included) const {
  return progress_.is_loading || raft_.snapshot().last_included.index >= last_included;
}

// The last entry that can be dropped after this snapshot.
raft::Index Snapshots::last_unneeded(raft::Index last_included) const {
  const raft::Log& log = raft_.log();
  const std::uint64_t kept = std::min<std::uint64_t>(sizes_.kept_bytes, settings_.log_bytes);
  raft::Index index = last_included;
  while (index > log.base().index && log.bytes(index, last_included) < kept) --index;
  if (raft_.role() != raft::Role::leader) return index;
  // As long as they are not much larger than another snapshot, entries are cheaper.
  return transfer_.last_unneeded(index, bytes_ + settings_.log_bytes);
}

// ---- loaded ----

Task<Result<void>> Snapshots::load() {
  for (;;) {
    const Result<void> loaded = co_await load_once();
    if (!loaded || progress_.applied == files_.snapshot().last_included.index) co_return loaded;
  }
}

Task<Result<void>> Snapshots::load_once() {
  for (machine_.abandon_work(); machine_.is_busy(); machine_.abandon_work()) {
    const Result<void> waited = co_await machine_.until_idle();
    if (!waited) co_return waited;
  }
  const Result<void> cleared = machine_.clear();
  if (!cleared) co_return cleared;
  progress_.replay_work = 0;
  Result<SnapshotReader> reader = co_await files_.read_snapshot();
  if (!reader && reader.error() == std::errc::no_such_file_or_directory) {
    progress_.applied = 0;
    co_return Result<void>();
  }
  if (!reader) co_return failure(reader.error());
  bytes_ = 0;
  for (;;) {
    const Result<std::vector<std::byte>> slice = co_await reader->next();
    Result<void> done;
    if (!slice) done = failure(slice.error());
    if (slice && slice->empty()) break;
    const auto* const first = reinterpret_cast<const char*>(slice ? slice->data() : nullptr);
    if (slice) done = machine_.restore({first, slice->size()});
    if (!done) {
      env_.log.error("{}: {}", reader->place(), in_words(done.error()));
      co_return done;
    }
    bytes_ += slice->size();
  }
  for (machine_.end_restore(); machine_.is_busy();) {
    const Result<void> waited = co_await machine_.until_idle();
    if (!waited) co_return waited;
  }
  progress_.applied = reader->snapshot().last_included.index;
  co_return Result<void>();
}

}  // namespace piccolo::consensus
