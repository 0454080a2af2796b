// Section 5.3: log replication, with batches and pipelining (thesis, 10.2).

#include <algorithm>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {

void Raft::on(const Propose& event) {
  const bool is_full = log_.bytes(commit_, log_.last_index()) > limits_.uncommitted_bytes;
  if (role_ != Role::leader || transfer_to_ != 0 || is_full) return;
  append({term(), Entry::Kind::command, event.command});
  actions_.proposed = log_.last_index();
  replicate();
}

void Raft::on(const HeartbeatTimeout&) {
  if (role_ != Role::leader) return;
  for (const auto& [server, progress] : others_) send_heartbeat(server, progress);
}

void Raft::on(const SnapshotLost& event) {
  const auto other = others_.find(event.to);
  if (role_ != Role::leader || other == others_.end()) return;
  other->second.restoring = 0;
  other->second.is_probing = true;
}

void Raft::receive(const Message& from, const AppendEntriesReply& reply) {
  const auto other = others_.find(from.from);
  if (role_ != Role::leader || from.term != term() || other == others_.end()) return;
  Progress& progress = other->second;
  progress.is_heard = true;
  progress.round = std::max(progress.round, reply.round);
  if (reply.success) {
    matched(progress, reply.match);
  } else if (progress.is_probing ? reply.rejected == progress.next - 1
                                 : reply.rejected >= progress.match) {
    // It no longer has what it had acknowledged: somebody has restored an old copy of its files.
    if (progress.is_probing && reply.rejected == progress.match) progress.match = 0;
    // Goes back by whole terms, as the follower did for its hint.
    const Position same = log_.last_up_to(reply.hint);
    const bool is_dropped = same.index > reply.hint.index || same.term > reply.hint.term;
    progress.next = std::max(is_dropped ? same.index : same.index + 1, progress.match + 1);
    progress.is_probing = true;
    progress.is_waiting = false;
  }
  replicate_to(from.from, progress);
  finish_read();
  continue_transfer();
  advance_commit();
}

void Raft::receive(const Message& from, const InstallSnapshotReply& reply) {
  const auto other = others_.find(from.from);
  if (role_ != Role::leader || from.term != term() || other == others_.end()) return;
  Progress& progress = other->second;
  progress.is_heard = true;
  matched(progress, reply.match);
  replicate_to(from.from, progress);
  advance_commit();
}

void Raft::matched(Progress& progress, Index match) {
  if (match > log_.last_index()) return;  // no correct server says so
  progress.match = std::max(progress.match, match);
  progress.next = std::max(progress.next, progress.match + 1);
  // A lower match does not answer the probe, which may still be on its way.
  if (match + 1 == progress.next) progress.is_probing = progress.is_waiting = false;
  if (progress.match >= progress.restoring) progress.restoring = 0;
}

void Raft::replicate() {
  for (auto& [server, progress] : others_) replicate_to(server, progress);
}

void Raft::replicate_to(ServerId server, Progress& progress) {
  if (progress.restoring != 0) return;
  if (progress.next <= log_.base().index) {
    progress.restoring = snapshot_.last_included.index;
    send(server, term(), InstallSnapshot{snapshot_});
  } else if (progress.is_probing) {
    if (!progress.is_waiting) send_entries(server, progress.next);
    progress.is_waiting = true;
  } else {
    const auto has_room = [&] {
      return log_.bytes(progress.match, progress.next - 1) < limits_.in_flight_bytes;
    };
    while (progress.next <= log_.last_index() && has_room()) {
      progress.next = send_entries(server, progress.next);
    }
  }
}

// Returns the next index.
Index Raft::send_entries(ServerId server, Index next) {
  AppendEntries request{log_.at(next - 1), {}, commit_, round_};
  for (std::size_t bytes = 0; next <= log_.last_index(); ++next) {
    bytes += log_[next].bytes();
    if (bytes > limits_.message_bytes && !request.entries.empty()) break;
    request.entries.push_back(log_[next]);
  }
  send(server, term(), std::move(request));
  return next;
}

// An empty AppendEntries behind all that was sent. The answer shows whether something was lost.
void Raft::send_heartbeat(ServerId server, const Progress& progress) {
  // The start of the log is the same everywhere.
  const bool is_behind = progress.next <= log_.base().index;
  const Position prev = is_behind ? Position() : log_.at(progress.next - 1);
  send(server, term(), AppendEntries{prev, {}, commit_, round_});
}

void Raft::advance_commit() {
  std::vector<Index> matches;
  for (const Server& server : configuration().servers) {
    if (server.votes) matches.push_back(match_of(server.id));
  }
  if (matches.empty()) return;
  std::ranges::sort(matches, std::greater());
  const Index stored = matches[configuration().majority() - 1];
  // Section 5.4.2: an entry of an older term is only committed together with one of this term.
  if (stored <= commit_ || log_.at(stored).term != term()) return;
  commit_ = stored;
  // Thesis, 4.2.2: a leader that has removed itself.
  const bool is_removed = !configuration().has_voter(self_);
  if (is_removed && configurations_.rbegin()->first <= commit_) become_follower(term(), 0);
}

Index Raft::match_of(ServerId server) const noexcept {
  if (server == self_) return durable_;
  const auto other = others_.find(server);
  return other == others_.end() ? 0 : other->second.match;
}

}  // namespace piccolo::raft
