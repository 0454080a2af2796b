// The log, its commit index, and reads.

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "piccolo/consensus/world/member_checks.hpp"

namespace piccolo::sim {

// Moves `last_` to the new end of the log. False if there is no such log.
bool MemberChecks::check_log(const Step& step) {
  if (step.is<raft::Found>() != nullptr && step.actions.appended > 0) {
    if (!require(ledger_.commit_index() == 0 && last_->at.index == 0, "members",
                 "creates a second cluster"))
      return false;
    if (!ledger_.lost.empty()) ledger_.begin_again();
  }
  if (raft_->snapshot().last_included.index != before_.snapshot) {
    const std::string complaint = ledger_.complaint_about(raft_->snapshot());
    if (!require(complaint.empty(), "replication", "has a new snapshot, and {}", complaint))
      return false;
  }
  if (!check_replaced(step) || !check_appended(step)) return false;
  if (is_leader()) ledger_.terms[raft_->term()].last = last_;
  if (const auto* const durable = step.is<raft::Durable>()) {
    require(ledger_.in_log_of(*last_, durable->last.index).at == durable->last, "promises",
            "treats entry {} of term {} as durable, but it is not in its log", durable->last.index,
            durable->last.term);
  }
  return require(raft_->log().last() == last_->at, "replication",
                 "changes its log without storing the change") &&
         require(raft_->configuration() == last_->members(), "members",
                 "does not use the members of entry {}, the latest ones in its log",
                 last_->configured->at.index);
}

bool MemberChecks::check_replaced(const Step& step) {
  const raft::Actions& actions = step.actions;
  if (actions.restore) {
    const raft::Position at = actions.restore->last_included;
    const LoggedEntry* const last = ledger_.find(at);
    if (!require(last != nullptr && &ledger_.in_log_of(*last_, at.index) != last, "replication",
                 "drops its log for a snapshot after entry {}, which it has", at.index))
      return false;
    last_ = last;
    is_loading_ = true;
  } else if (actions.drop_from != 0) {
    const raft::Position dropped = ledger_.in_log_of(*last_, actions.drop_from).at;
    const bool conflicts = dropped.index == actions.drop_from &&
                           dropped.index <= raft_->log().last_index() &&
                           !raft_->log().contains(dropped);
    if (!require(conflicts, "replication", "drops entry {}, although its leader has no other one",
                 actions.drop_from))
      return false;
    last_ = &ledger_.in_log_of(*last_, actions.drop_from - 1);
  } else {
    return true;
  }
  // A newer leader releases it from its promise for the entries that differ.
  const LoggedEntry*& kept = promises_.kept;
  while (kept != nullptr && &ledger_.in_log_of(*last_, kept->at.index) != kept)
    kept = kept->previous;
  next_audit_ = DiskAudits::Occasion::entries_replaced;
  return true;
}

bool MemberChecks::check_appended(const Step& step) {
  const raft::Log& log = raft_->log();
  if (!require(last_->at.index + step.actions.appended == log.last_index(), "replication",
               "stores other changes than its log has had"))
    return false;
  while (last_->at.index < log.last_index()) {
    const raft::Index index = last_->at.index + 1;
    const raft::Entry& entry = log[index];

    const bool is_own =
        (is_leader() || step.is<raft::Found>() != nullptr) && entry.term == raft_->term();
    // A single voter begins a term in one step, and again if it has crashed before it stored its
    // vote. Its log can then be shorter, so a later entry can get the index of the lost no-op.
    const LoggedEntry* known = ledger_.find({index, entry.term});
    const bool is_lost_no_op = known != nullptr && known->entry.kind == raft::Entry::Kind::no_op &&
                               last_->at.term == entry.term;
    if (is_own && (step.actions.vote || is_lost_no_op)) known = nullptr;
    const bool matches =
        known == nullptr ? is_own : known->previous == last_ && same_content(known->entry, entry);
    if (!require(matches, "replication",
                 "has another log up to entry {} than the leader of term {} had", index,
                 entry.term))
      return false;
    last_ = known != nullptr ? known : &ledger_.append(*last_, entry);
  }
  return true;
}

void MemberChecks::check_size(const raft::AppendEntries& request) {
  std::size_t bytes = 0;
  for (const raft::Entry& entry : request.entries) bytes += entry.bytes();
  require(request.entries.size() <= 1 || bytes <= raft_->limits().message_bytes, "replication",
          "exceeds its limit for the entries of one message");
}

void MemberChecks::check_commit() {
  const raft::Index index = raft_->commit_index();
  if (index == before_.commit) return;
  const LoggedEntry& entry = ledger_.in_log_of(*last_, index);
  if (!was_leader() || !has_same_term()) {
    require(ledger_.is_committed(entry), "commits",
            "treats entry {} of term {} as committed, but no leader has committed it", index,
            entry.at.term);
    return;
  }
  const bool has_stored = files_->durable().index >= index;
  const bool is_stored = most_voters(last_->members(), [&](raft::ServerId server) {
    return server == id() ? has_stored : knows_.acknowledged[server] >= index;
  });
  require(is_stored, "commits", "commits entry {}, which is not on the disks of a majority", index);
  require(entry.at.term == raft_->term(), "commits",
          "commits entry {} of the old term {} by counting its copies", index, entry.at.term);
  require(ledger_.commit(entry, raft_->term()), "commits",
          "commits entry {}, and so replaces a committed one", index);
  if (!has_stored) return;
  promise_vote(raft_->vote());
  promise_entries(entry);
}

void MemberChecks::check_proposal(const Step& step) {
  const raft::Index index = step.actions.proposed;
  const auto* const command = step.is<raft::Propose>();
  const auto* const change = step.is<raft::ChangeConfiguration>();
  if (command == nullptr && change == nullptr) return;
  if (!require(index == (last_ == before_.last ? 0 : last_->at.index), "replication",
               "reports the index {} for a proposal that has another one", index))
    return;
  require(index == 0 || knows_.transfer_to == 0, "elections",
          "appends entries while it hands over");
  if (change != nullptr) {
    if (index != 0) check_change(change->next);
    return;
  }
  std::size_t uncommitted = 0;
  for (const LoggedEntry* entry = before_.last; entry->at.index > before_.commit;
       entry = entry->previous)
    uncommitted += entry->entry.bytes();
  const bool has_room = uncommitted <= raft_->limits().uncommitted_bytes;
  require(index == 0 || has_room, "replication", "exceeds its limit of uncommitted entries");
  require(index != 0 || !has_room || !was_leader() || knows_.transfer_to != 0, "replication",
          "refuses a command without a reason");
}

void MemberChecks::check_read(const Step& step) {
  if (step.is<raft::Read>() != nullptr) read_ = {ledger_.moment(), ledger_.commit_index()};
  if (!step.actions.read) {
    require(!read_ || is_leader(), "reads",
            "is not the leader, and leaves a read without an answer");
    return;
  }
  const std::optional<PendingRead> read = std::exchange(read_, std::nullopt);
  const raft::Index index = step.actions.read->index;
  if (index == 0) return;
  if (!read || !was_leader())
    return fail("reads", "confirms a read that it has not begun as the leader");
  auto& answered_at = ledger_.terms[before_.vote.term].answered_at;
  const bool is_confirmed = most_voters(last_->members(), [&](raft::ServerId server) {
    return server == id() || answered_at[server] > read->since;
  });
  require(is_confirmed, "reads", "confirms a read, but no majority has answered since it arrived");
  require(index >= read->committed, "reads",
          "would read after entry {}, but entry {} was committed before", index, read->committed);
  ledger_.confirmed_read = std::max(ledger_.confirmed_read, read->since);
}

}  // namespace piccolo::sim
