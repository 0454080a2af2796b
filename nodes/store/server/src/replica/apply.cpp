// Applies the committed entries to the keyspace.

#include <utility>

#include "replica/entry_check.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {

Result<void> Replica::apply_committed() {
  // Otherwise, reads would wait for as long as entries pause.
  if (work_->is_free() && std::exchange(applying_.has_paused, false)) proposals_->execute_reads();
  if (!work_->is_free() && !scripts_->is_paused()) return {};
  const raft::Raft& raft = driver_.raft();
  const consensus::Progress& progress = driver_.progress();
  data_.replies.begin_step(config_.store.client_buffer_bytes, statistics_.clients.buffer_bytes);
  // A short entry can be much work: a tick, or a script.
  const std::uint64_t work_before = data_.keyspace.work();
  for (std::size_t bytes = 0; progress.applied < raft.commit_index() &&
                              bytes + (data_.keyspace.work() - work_before) < sizes_.apply_bytes;) {
    bytes += raft.log()[progress.applied + 1].bytes();
    apply(progress.applied + 1);
    if (!driver_.outcome()) return driver_.outcome();
    if (work_->is_paused()) break;
  }
  proposals_->execute_reads();
  waiting_.continue_writes();
  if (progress.applied < raft.commit_index() && !work_->is_paused()) driver_.wake();
  driver_.snapshots().take_if_due();
  if (!work_->is_paused()) review_quota();
  return {};
}

void Replica::apply(raft::Index index) {
  const raft::Entry& entry = driver_.raft().log()[index];
  const raft::Position at{index, entry.term};
  scripts_->cancel();
  applying_ = {at, entry, data_.keyspace.work()};
  waiting_.reached(at);
  forwarded_->reached(at.term);
  if (entry.kind != raft::Entry::Kind::command) return finish_entry();
  work_->run([this] { execute_entry(); }, [this] { finish_entry(); });
  applying_.has_paused = work_->is_paused();
}

void Replica::execute_entry() {
  const raft::Position at = applying_.at;
  const std::string& requests = *applying_.entry.data;
  std::vector<std::string_view> keys;
  applying_.unknown = unknown_in_command_entry(requests, known_version_, &keys);
  if (!applying_.unknown.empty()) return;
  if (requests.size() >= sizes_.long_request_bytes) work_->pause_if_due(1);
  if (keys.size() > 1) data_.keyspace.prefetch(keys);
  if (forwarded_->execute(requests, data_.keyspace, data_.replies)) return;
  const bool leads = driver_.is_leader() && driver_.raft().term() == at.term;
  waiting_.execute(at, requests, data_.keyspace, data_.replies, leads);
}

void Replica::finish_entry() {
  const raft::Position at = applying_.at;
  const raft::Entry entry = std::move(applying_.entry);
  if (!applying_.unknown.empty())
    return driver_.check(driver_.refuse_entry(at.index, applying_.unknown));
  proposals_->applied(at.index);
  driver_.applied(at, entry, data_.keyspace.work() - applying_.work_before);
}

consensus::Versions Replica::versions_of(std::string_view entry) const {
  EntryHeader header;
  return {parse_entry_header(entry, header).value_or(0) > 0 ? header.version : first_data_version};
}

// Data that stays near the quota crosses it again and again.
void Replica::review_quota() {
  const std::uint64_t used = data_.keyspace.used_bytes();
  const std::uint64_t quota = driver_.abilities().quota_bytes();
  const bool is_full = quota != 0 && used > (is_over_quota_ ? quota - quota / 10 : quota);
  if (std::exchange(is_over_quota_, is_full) == is_full) return;
  if (!is_full) return env_.log.info("The data is below 90 % of the quota again");
  env_.log.warn(
      "The data has {} bytes and exceeds the quota of {}, so writes fail with OOM. Delete keys, or "
      "raise `quota_bytes` on all members",
      used, quota);
}

}  // namespace piccolo::store
