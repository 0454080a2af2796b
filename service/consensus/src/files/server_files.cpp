#include "piccolo/node/store/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "files/log_files.hpp"
#include "files/stored_format.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::store {
namespace {

constexpr std::uint64_t read_bytes = std::uint64_t{1} << 20U;

// Of a record of the log; the content of the entry follows.
struct LogEntryHead {
  raft::Term term = 0;
  std::uint64_t kind = 0;
};

// The record has passed its checksum. So if it is not an entry, another version wrote it.
std::optional<raft::Entry> entry_from(std::span<const std::byte> record) {
  LogEntryHead header;
  if (record.size() < sizeof header) return std::nullopt;
  std::memcpy(&header, record.data(), sizeof header);
  if (header.kind > UINT8_MAX) return std::nullopt;
  const auto content = record.subspan(sizeof header);
  auto data = std::make_shared<std::string>(content.size(), ' ');
  std::ranges::copy(content, std::as_writable_bytes(std::span(*data)).begin());
  return raft::Entry{header.term, static_cast<raft::Entry::Kind>(header.kind), std::move(data)};
}

}  // namespace

ServerFiles::ServerFiles(Env& env, std::uint64_t segment_bytes)
    : ServerFiles(env, segment_bytes, "") {}

ServerFiles::ServerFiles(Env& env, std::uint64_t segment_bytes, std::string application)
    : env_(env),
      identity_file_(env.storage, "identity"),
      vote_file_(env.storage, "vote", std::move(application)),
      log_(env, std::string(log_directory), segment_bytes,
           std::max(segment_bytes / 16, reserve_bytes_min)) {}

ServerFiles::Failure ServerFiles::log_failed(std::error_code why) {
  return failed(log_.damage().empty() ? "log" : log_.damage(), why);
}

ServerFiles::Failure ServerFiles::failed(std::string_view where, std::error_code why) {
  problem_ = fmt::format("{}: {}", where, in_words(why));
  return failure(why);
}

ServerFiles::Failure ServerFiles::vote_failed(std::error_code why) {
  if (why != Errc::foreign_data) return failed("vote", why);
  const std::string& owner = vote_file_.owner();
  problem_ = fmt::format("The directory belongs to {}. Nothing was changed. Use another directory",
                         owner.empty() ? "Piccolo's store" : "`" + printable(owner, 80) + "`");
  return failure(why);
}

// ---- opening ----

// A repair moves files away and later deletes them, so foreign files must never count as damage.
Task<Result<void>> ServerFiles::check_owner() {
  const Result<raft::Vote> vote = co_await vote_file_.inspect();
  if (vote || vote.error() == Errc::damaged_data) co_return Result<void>();
  if (vote.error() != std::errc::no_such_file_or_directory) co_return vote_failed(vote.error());
  const Result<std::vector<FolderEntry>> entries = co_await env_.storage.list(".");
  if (!entries) co_return failed("the directory", entries.error());
  std::string foreign;
  for (const FolderEntry& entry : *entries) {
    if (entry.name == "identity" || entry.name == damaged_path || entry.name == moving_directory)
      co_return Result<void>();
    if (entry.name != "lost+found" && entry.name != log_end_path) foreign = entry.name;
  }
  if (foreign.empty()) co_return Result<void>();
  problem_ = fmt::format(
      "The directory contains `{}`, but no member of `{}`. Nothing was changed. Use an empty "
      "directory",
      printable(foreign, 80), vote_file_.application());
  co_return failure(Errc::foreign_data);
}

Task<Result<raft::Stored>> ServerFiles::open() {
  Result<void> done;
  if (!vote_file_.application().empty()) done = co_await check_owner();
  if (done) done = co_await open_damaged();
  if (done) done = co_await open_identity();
  if (!done) co_return failure(done.error());
  const Result<raft::Vote> vote = co_await vote_file_.open();
  // It was created before the identity.
  if (!vote && vote.error() == std::errc::no_such_file_or_directory)
    co_return failed("the vote is missing", Errc::damaged_data);
  if (!vote) co_return vote_failed(vote.error());
  done = co_await open_snapshots();
  if (!done) co_return failure(done.error());
  const Result<RecordLog::Extent> end = co_await check_log_end();
  if (!end) co_return failure(end.error());
  // The log reads its files again, and may get other bytes.
  Result<raft::Log> log = co_await open_log(*end);
  if (!log) co_return failure(log.error());
  co_return raft::Stored{*vote, snapshot_, std::move(*log)};
}

Task<Result<void>> ServerFiles::open_identity() {
  const Result<std::vector<std::byte>> found = co_await identity_file_.read();
  if (!found && found.error() == std::errc::no_such_file_or_directory)
    co_return co_await create_identity();
  if (!found && found.error() == Errc::unknown_version) {
    const Result<std::vector<std::byte>> file = co_await read_whole_file(env_.storage, "identity");
    co_return failed("identity",
                     file ? complaint_about_stored(*file, "piccolo file 001") : file.error());
  }
  if (!found) co_return failed("identity", found.error());
  if (found->size() != sizeof identity_) co_return failed("identity", Errc::damaged_data);
  std::memcpy(&identity_, found->data(), sizeof identity_);
  co_return Result<void>();
}

Task<Result<void>> ServerFiles::create_identity() {
  const Result<std::vector<FolderEntry>> entries = co_await env_.storage.list(".");
  if (!entries) co_return failed("the directory", entries.error());
  const auto is_used = [](const FolderEntry& entry) {
    return entry.name == log_directory || entry.name == snapshots_folder;
  };
  if (std::ranges::any_of(*entries, is_used))
    co_return failed("the identity is missing", Errc::damaged_data);
  Result<void> done;
  if (std::ranges::count(*entries, log_end_path, &FolderEntry::name) > 0)
    done = co_await env_.storage.remove(log_end_path);
  if (!done) co_return failed(log_end_path, done.error());
  done = co_await vote_file_.create();
  if (!done) co_return failed("vote", done.error());
  done = co_await write_identity(new_identity());
  if (!done) co_return failed("identity", done.error());
  co_return done;
}

ServerFiles::Identity ServerFiles::new_identity() const {
  Identity identity;
  // After a repair, the same process needs another one.
  const auto now = static_cast<std::uint64_t>(env_.clock.now().time_since_epoch().count());
  Draws draws = env_.random.stream("server id", now);
  while (identity.id == 0) identity.id = draws.next();
  return identity;
}

Task<Result<void>> ServerFiles::write_identity(Identity identity) {
  const Result<void> done = co_await identity_file_.write(std::as_bytes(std::span(&identity, 1)));
  if (done) identity_ = identity;
  co_return done;
}

Task<Result<void>> ServerFiles::set_cluster(std::uint64_t cluster) {
  return join({cluster, identity_.id});
}

// Creates the log first. So if a member of a cluster has none, somebody has deleted it.
Task<Result<void>> ServerFiles::join(Identity identity) {
  constexpr Duration check_interval = std::chrono::milliseconds(100);
  if (!log_.has_segments()) log_.drop_from(last_ + 1);  // a change that drops nothing
  while (!log_.has_segments()) {
    if (log_.is_full()) co_return failure(std::errc::no_space_on_device);
    const Result<void> done = co_await with_timeout(env_.clock, check_interval, log_.sync());
    if (!done && done.error() != std::errc::timed_out) co_return done;
  }
  co_return co_await write_identity(identity);
}

// Finds the newest one, and removes all others.
Task<Result<void>> ServerFiles::open_snapshots() {
  const std::string folder(snapshots_folder);
  Result<void> done = co_await env_.storage.create_folder(folder);
  if (!done && done.error() != std::errc::file_exists) co_return failed(folder, done.error());
  // The process may have been killed before the newest name was durable.
  done = co_await env_.storage.sync_folder(folder);
  if (!done) co_return failed(folder, done.error());
  const Result<std::vector<FolderEntry>> entries = co_await env_.storage.list(folder);
  if (!entries) co_return failed(folder, entries.error());
  raft::Index newest = 0;
  for (const FolderEntry& entry : *entries)
    newest = std::max(newest, snapshot_in(entry.name).value_or(0));
  if (newest > 0) {
    const std::string path = snapshot_path(newest);
    const Result<SnapshotReader> reader = co_await SnapshotReader::open(env_.storage, path);
    if (!reader) co_return failed(path, reader.error());
    snapshot_ = reader->snapshot();
    if (snapshot_.last_included.index != newest) co_return failed(path, Errc::damaged_data);
  }
  for (const FolderEntry& entry : *entries) {
    if (snapshot_in(entry.name) != newest) abandoned_.push_back(folder + "/" + entry.name);
  }
  done = co_await remove_abandoned();
  if (!done) co_return failed(folder, done.error());
  co_return done;
}

Task<Result<void>> ServerFiles::open_segments(RecordLog::Extent known) {
  const Result<void> opened = co_await log_.open(known);
  if (opened) co_return opened;
  if (opened.error() != Errc::unknown_version) co_return log_failed(opened.error());
  const Result<std::vector<std::uint32_t>> segments = co_await list_segments(env_.storage);
  if (!segments) co_return log_failed(segments.error());
  for (const std::uint32_t segment : *segments) {
    const Result<SegmentState> state =
        co_await read_segment_state(env_.storage, segment, segment == segments->back());
    if (!state) co_return failed(segment_path(segment), state.error());
    if (state->intact_bytes == 0) co_return failed(segment_path(segment), Errc::damaged_data);
  }
  co_return log_failed(opened.error());
}

Task<Result<raft::Log>> ServerFiles::open_log(RecordLog::Extent known) {
  const Result<void> opened = co_await open_segments(known);
  if (!opened) co_return failure(opened.error());
  if (cluster() != 0 && !log_.has_segments())
    co_return failed("the log is missing", Errc::damaged_data);
  const raft::Position last = snapshot_.last_included;
  if (log_.first() > last.index + 1) {
    const std::string gap =
        fmt::format("log: entries {} to {} are missing", last.index + 1, log_.first() - 1);
    co_return failed(gap, Errc::damaged_data);
  }
  last_ = log_.end() - 1;
  const Result<bool> continues = co_await log_continues_snapshot();
  if (!continues) co_return log_failed(continues.error());
  if (!*continues) {
    restart_log(last);
    const Result<void> durable = co_await log_.sync();
    if (!durable) co_return log_failed(durable.error());
  }
  Result<raft::Log> log = co_await read_log();
  if (!log) co_return log_failed(log.error());
  terms_.clear();
  for (raft::Index index = log->base().index; index <= log->last_index(); ++index) {
    const raft::Position position = log->at(index);
    if (terms_.empty() || terms_.rbegin()->second != position.term)
      terms_.emplace(index, position.term);
  }
  seen_changes_ = log_.durable_changes();
  co_return log;
}

// Otherwise, the snapshot is newer than the log, or the log is from another history.
Task<Result<bool>> ServerFiles::log_continues_snapshot() {
  const raft::Position last = snapshot_.last_included;
  if (last.index + 1 == log_.first()) co_return true;
  if (last.index >= log_.end()) co_return false;
  const Result<std::vector<std::byte>> record = co_await log_.read(last.index);
  if (!record) co_return failure(record.error());
  const std::optional<raft::Entry> entry = entry_from(*record);
  if (!entry) co_return failure(Errc::unknown_version);
  co_return entry->term == last.term;
}

// An entry that the snapshot contains can be the base: all that is needed of it is its term.
Task<Result<raft::Log>> ServerFiles::read_log() {
  const bool is_complete = log_.first() == 1;
  const bool is_behind = log_.first() == snapshot_.last_included.index + 1;
  raft::Log log;
  if (!is_complete && is_behind) log = raft::Log(snapshot_.last_included);
  bool has_base = is_complete || is_behind;
  const std::uint64_t bytes = env_.probes.buggify("short reads of the log") ? 200 : read_bytes;
  for (raft::Index index = log_.first(); index < log_.end();) {
    const auto records = co_await log_.read_from(index, bytes);
    if (!records) co_return failure(records.error());
    for (const std::vector<std::byte>& record : *records) {
      std::optional<raft::Entry> entry = entry_from(record);
      if (!entry) co_return failure(Errc::unknown_version);
      if (!std::exchange(has_base, true)) {
        log = raft::Log({index, entry->term});
      } else {
        log.append(std::move(*entry));
      }
      ++index;
    }
  }
  co_return log;
}

// ---- the vote and the log ----

Task<Result<void>> ServerFiles::write_vote(raft::Vote vote) { return vote_file_.write(vote); }

void ServerFiles::drop_from(raft::Index index) {
  PICCOLO_ASSERT(index > snapshot_.last_included.index,
                 "a snapshot contains only committed entries");
  if (index > last_) return;
  log_.drop_from(index);
  last_ = index - 1;
  terms_.erase(terms_.lower_bound(index), terms_.end());
}

void ServerFiles::append(const raft::Entry& entry) {
  const LogEntryHead header{entry.term, static_cast<std::uint64_t>(entry.kind)};
  record_.resize(sizeof header + entry.data->size());
  std::memcpy(record_.data(), &header, sizeof header);
  std::ranges::copy(std::as_bytes(std::span(*entry.data)), record_.begin() + sizeof header);
  const raft::Index index = log_.add(record_);
  PICCOLO_ASSERT(index == last_ + 1, "the files of the log have lost count of its entries");
  last_ = index;
  // If the log ended like this, a flipped bit could look like a write that ended early.
  if (std::popcount(std::to_integer<unsigned>(record_.back())) < 2) log_.drop_from(last_ + 1);
  if (terms_.rbegin()->second != entry.term) terms_.emplace(last_, entry.term);
}

Task<Result<void>> ServerFiles::log_progress() {
  const Result<void> done = co_await log_.sync_beyond(seen_changes_);
  seen_changes_ = log_.durable_changes();
  co_return done;
}

raft::Position ServerFiles::durable() const {
  const raft::Index last = log_.settled_end() - 1;
  if (last <= snapshot_.last_included.index) return snapshot_.last_included;
  return {last, term_of(last)};
}

raft::Term ServerFiles::term_of(raft::Index index) const {
  return std::prev(terms_.upper_bound(index))->second;
}

Task<Result<void>> ServerFiles::drop_log_through(raft::Index index) {
  PICCOLO_ASSERT(index <= snapshot_.last_included.index,
                 "the snapshot does not have these entries");
  return log_.drop_before(index + 1);
}

// Drops all entries.
void ServerFiles::restart_log(raft::Position base) {
  log_.drop_from(1);
  log_.drop_from(base.index + 1);
  last_ = base.index;
  terms_ = {{base.index, base.term}};
}

// ---- snapshots ----

// It is durable.
void ServerFiles::adopt(const raft::Snapshot& snapshot) {
  const raft::Position last = snapshot.last_included;
  if (last.index <= snapshot_.last_included.index) return;
  snapshot_ = snapshot;
  if (last.index > last_ || term_of(last.index) != last.term) return restart_log(last);
  terms_.erase(terms_.begin(), std::prev(terms_.upper_bound(last.index)));
}

Task<Result<void>> ServerFiles::remove_abandoned() {
  while (!abandoned_.empty()) {
    const std::string path = abandoned_.back();
    const Result<void> removed = co_await env_.storage.remove(path);
    if (!removed && removed.error() != std::errc::no_such_file_or_directory) co_return removed;
    std::erase(abandoned_, path);
  }
  co_return Result<void>();
}

Task<Result<SnapshotReader>> ServerFiles::read_snapshot() {
  for (;;) {
    const raft::Index index = snapshot_.last_included.index;
    const std::string path = snapshot_path(index);
    Result<SnapshotReader> reader = co_await SnapshotReader::open(env_.storage, path);
    // A new one may have replaced it meanwhile.
    if (reader || index == snapshot_.last_included.index) co_return reader;
  }
}

}  // namespace piccolo::store
