// What a follower does with the entries and snapshots of its leader: sections 5.3 and 7.

#include <algorithm>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {

void Raft::follow(ServerId leader) {
  if (role_ != Role::follower || leader_ != leader) become_follower(term(), leader);
  actions_.restart_timers = true;
}

void Raft::receive(const Message& from, const AppendEntries& request) {
  if (from.term < term()) {
    send(from.from, term(), AppendEntriesReply{});  // its term makes the sender step down
    return;
  }
  follow(from.from);
  // Committed entries are the same everywhere (section 5.4.3), so they need no comparison. They may
  // be gone from this log.
  const bool matches = request.prev_log.index <= commit_ || log_.contains(request.prev_log);
  if (!matches) {
    const Position hint = log_.last_up_to(request.prev_log);
    send(from.from, term(),
         AppendEntriesReply{false, 0, request.prev_log.index, hint, request.round});
    return;
  }
  store_entries(request.prev_log, request.entries);
  const Index same = request.prev_log.index + request.entries.size();
  verified_ = std::max({verified_, same, commit_});
  commit_ = std::max(commit_, std::min(request.leader_commit, verified_));
  // Otherwise `Durable` causes the answer.
  const bool is_new_round = request.round > answered_round_;
  if (is_new_round || request.entries.empty() || same <= durable_) acknowledge(request.round);
}

void Raft::store_entries(Position prev, const std::vector<Entry>& entries) {
  Index index = prev.index;
  for (const Entry& entry : entries) {
    ++index;
    if (index <= commit_ || log_.contains({index, entry.term})) continue;
    if (index <= log_.last_index()) drop_log_from(index);
    append(entry);
  }
}

// `verified_` and not the end of the log: what is behind it may be from an older leader.
void Raft::acknowledge(std::uint64_t round) {
  answered_round_ = std::max(answered_round_, round);
  send(leader_, term(), AppendEntriesReply{true, std::min(verified_, durable_), 0, {}, round});
}

void Raft::receive(const Message& from, const InstallSnapshot& request) {
  if (from.term < term()) {
    send(from.from, term(), InstallSnapshotReply{});
    return;
  }
  follow(from.from);
  const Position last = request.snapshot.last_included;
  if (last.index > commit_) {
    commit_ = last.index;
    if (!log_.contains(last)) restore(request.snapshot);
  }
  verified_ = std::max(verified_, commit_);
  send(from.from, term(), InstallSnapshotReply{std::min(verified_, durable_)});
}

void Raft::restore(const Snapshot& snapshot) {
  snapshot_ = snapshot;
  log_.restart(snapshot.last_included);
  durable_ = snapshot.last_included.index;
  configurations_.clear();
  configurations_.emplace(durable_, snapshot.configuration);
  actions_.restore = snapshot;
}

}  // namespace piccolo::raft
