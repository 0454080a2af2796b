#include "piccolo/consensus/world/ledger.hpp"

#include <fmt/format.h>

namespace piccolo::sim {

bool same_content(const raft::Entry& one, const raft::Entry& other) noexcept {
  return one.term == other.term && one.kind == other.kind &&
         (one.data == other.data || *one.data == *other.data);
}

ConsensusLedger::ConsensusLedger() {
  LoggedEntry& empty = entries_.emplace_back();
  empty.configured = &empty;
  committed_.push_back({&empty, 0});
  begin_again();
}

void ConsensusLedger::begin_again() {
  by_position_ = {{{0, 0}, &entries_.front()}};
  terms.clear();
  cluster = 0;
}

const LoggedEntry* ConsensusLedger::find(raft::Position at) const {
  const auto found = by_position_.find({at.index, at.term});
  return found == by_position_.end() ? nullptr : found->second;
}

const LoggedEntry& ConsensusLedger::append(const LoggedEntry& previous, const raft::Entry& entry) {
  LoggedEntry& added = entries_.emplace_back();
  added.at = {previous.at.index + 1, entry.term};
  added.entry = entry;
  added.previous = &previous;
  added.configured = previous.configured;
  if (entry.kind == raft::Entry::Kind::configuration) {
    added.configured = &added;
    added.parsed = raft::configuration_from(*entry.data).value_or(raft::Configuration());
  }
  by_position_[{added.at.index, added.at.term}] = &added;
  return added;
}

bool ConsensusLedger::is_committed(const LoggedEntry& entry) const noexcept {
  return entry.at.index <= commit_index() && committed_[entry.at.index].entry == &entry;
}

const LoggedEntry& ConsensusLedger::in_log_of(const LoggedEntry& last,
                                              raft::Index index) const noexcept {
  const LoggedEntry* entry = &last;
  for (; entry->at.index > index; entry = entry->previous) {
    if (is_committed(*entry)) return *committed_[index].entry;
  }
  return *entry;
}

const LoggedEntry& ConsensusLedger::committed_before(raft::Term term) const noexcept {
  raft::Index index = commit_index();
  while (index > 0 && committed_[index].by >= term) --index;
  return *committed_[index].entry;
}

bool ConsensusLedger::commit(const LoggedEntry& last, raft::Term by) {
  if (!is_committed(in_log_of(last, commit_index()))) return false;
  while (commit_index() < last.at.index) {
    const LoggedEntry& next = in_log_of(last, commit_index() + 1);
    committed_.push_back({&next, by});
    if (on_commit) on_commit(next);
  }
  return true;
}

std::string ConsensusLedger::complaint_about(const raft::Snapshot& snapshot) const {
  const raft::Position at = snapshot.last_included;
  const LoggedEntry* const last = find(at);
  if (last == nullptr || !is_committed(*last)) {
    return fmt::format("its snapshot ends with entry {} of term {}, which is not committed",
                       at.index, at.term);
  }
  if (snapshot.configuration == last->members()) return {};
  return fmt::format("its snapshot after entry {} has other members than the log had there",
                     at.index);
}

std::string ConsensusLedger::complaint_about(const raft::Log& log) const {
  const LoggedEntry* entry = find(log.last());
  raft::Index index = log.last_index();
  for (; entry != nullptr && index > log.base().index; --index, entry = entry->previous) {
    if (!same_content(entry->entry, log[index])) break;
  }
  if (entry != nullptr && entry->at == log.base()) return {};
  return fmt::format("entry {} of its log is not what the leader had appended", index);
}

std::string ConsensusLedger::complaint_about(const ServerState& state,
                                             const ServerPromises& promises) const {
  const raft::Vote& said = promises.vote;
  if (said.term > 0 && state.id != promises.id) return "it has another identity";
  if (promises.cluster != 0 && state.cluster != promises.cluster) return "it has left its cluster";
  if (state.vote.term < said.term) {
    return fmt::format("its term is {}, but it has sent messages in term {}", state.vote.term,
                       said.term);
  }
  if (state.vote.term == said.term && said.voted_for != 0 && state.vote != said) {
    return fmt::format("it has forgotten its vote in term {}", said.term);
  }
  std::string complaint = complaint_about(state.snapshot);
  if (complaint.empty()) complaint = complaint_about(state.log);
  if (!complaint.empty()) return complaint;
  if (!state.log.contains(state.snapshot.last_included))
    return "its log does not continue its snapshot";
  if (promises.kept == nullptr) return {};
  const raft::Position kept = promises.kept->at;
  if (kept.index <= state.snapshot.last_included.index || state.log.contains(kept)) return {};
  return fmt::format("it lacks entry {} of term {}, which it has acknowledged", kept.index,
                     kept.term);
}

}  // namespace piccolo::sim
