#include "piccolo/consensus/world/consensus_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace piccolo::sim {

ConsensusChecks::ConsensusChecks(Simulation& sim, std::size_t nodes, AuditedFiles files,
                                 bool has_portable_digests)
    : sim_(sim),
      audits_(sim, ledger_, std::move(files)),
      has_portable_digests_(has_portable_digests) {
  for (std::size_t node = 0; node < nodes; ++node) {
    replicas_.push_back(std::make_unique<Replica>(*this, node));
  }
}

store::StoreObserver& ConsensusChecks::started(std::size_t node) {
  if (std::exchange(replicas_[node]->last, 0) > 0) ++restarts_;
  return *replicas_[node];
}

std::size_t ConsensusChecks::latest_leader() const noexcept {
  return leader_of_.empty() ? 0 : leader_of_.rbegin()->second;
}

raft::Term ConsensusChecks::latest_term() const noexcept {
  return leader_of_.empty() ? 0 : leader_of_.rbegin()->first;
}

bool ConsensusChecks::has_leader() const noexcept {
  return !leader_of_.empty() && !member(latest_leader()).has_stepped_down();
}

bool ConsensusChecks::have_majority(const std::vector<std::size_t>& nodes) const {
  const auto is_among = [&](raft::ServerId server) {
    return std::ranges::any_of(nodes,
                               [&](std::size_t node) { return member(node).id() == server; });
  };
  const LoggedEntry& committed = *ledger_.committed(ledger_.commit_index()).configured;
  return most_voters(committed.parsed, is_among) &&
         std::ranges::all_of(nodes, [&](std::size_t node) {
           const LoggedEntry* const last = member(node).last_entry();
           return last == nullptr || ledger_.is_committed(*last->configured) ||
                  most_voters(last->members(), is_among);
         });
}

void ConsensusChecks::storage_used(ProcessId process, std::string_view,
                                   const StorageRequest& request, const std::error_code& outcome) {
  using Kind = StorageRequest::Kind;
  if (process >= replicas_.size()) return;
  if (outcome == std::errc::io_error) replicas_[process]->checks.disk_failed();
  if (outcome) return;
  if (request.kind == Kind::rename || request.kind == Kind::remove ||
      request.kind == Kind::sync_folder)
    replicas_[process]->checks.names_changed();
}

void ConsensusChecks::disk_damaged(ProcessId process, std::string_view) {
  if (process < replicas_.size()) replicas_[process]->checks.disk_damaged();
}

void ConsensusChecks::reached(ProcessId process, std::string_view probe) {
  if (process < replicas_.size() && probe == "damage found")
    replicas_[process]->checks.gives_up_files();
}

bool ConsensusChecks::has_damage() const {
  return std::ranges::any_of(replicas_, [](const auto& each) { return each->checks.is_damaged(); });
}

raft::Index ConsensusChecks::applied_by_all() const {
  raft::Index least = entries_.size();
  for (const auto& replica : replicas_) least = std::min(least, replica->last);
  return least;
}

std::string ConsensusChecks::describe() const {
  std::string text = fmt::format("the last entry is {}", entries_.size());
  for (std::size_t node = 0; node < replicas_.size(); ++node) {
    text += fmt::format(", n{} has applied {}", node + 1, replicas_[node]->last);
  }
  return text;
}

void ConsensusChecks::Replica::became_leader(raft::Term term) {
  const auto [leader, is_first] = all_.leader_of_.try_emplace(term, node_);
  // A founder that loses its disk at once begins again.
  const bool has_lost_all = leader->second == node_ && all_.entries_.empty();
  if (is_first || has_lost_all) return;
  all_.sim_.violated("one_leader", fmt::format("n{} became leader of term {}, which had n{}",
                                               node_ + 1, term, leader->second + 1));
}

void ConsensusChecks::Replica::applied(const store::Applied& entry) {
  const raft::Index index = entry.at.index;
  if (index != last + 1) {
    return all_.sim_.violated(
        "same_data", fmt::format("n{} applied entry {} after entry {}", node_ + 1, index, last));
  }
  last = index;
  const ConsensusLedger& ledger = all_.ledger_;
  if (checks.id() != 0 &&
      (index > ledger.commit_index() || ledger.committed(index).at != entry.at)) {
    return all_.sim_.violated("same_data",
                              fmt::format("n{} applied entry {} of term {}, which is not committed",
                                          node_ + 1, index, entry.at.term));
  }
  if (index == all_.entries_.size() + 1) {
    all_.entries_.push_back({entry, node_});
    all_.ledger_.data.push_back(entry.data);
  }
  all_.compare(entry, node_);
}

void ConsensusChecks::Replica::restored(raft::Position last_included, std::uint64_t data) {
  last = last_included.index;
  if (last == 0) return;
  ++all_.restored_;
  if (last > all_.entries_.size()) {
    return all_.sim_.violated(
        "same_data", fmt::format("n{} has a snapshot after entry {}, which no node has applied",
                                 node_ + 1, last));
  }
  all_.compare({last_included, all_.entries_[last - 1].entry.entry, data}, node_);
}

void ConsensusChecks::Replica::data_differs(raft::ServerId, raft::Position at) {
  if (all_.on_outvoted) return;
  all_.sim_.violated(
      "digests",
      fmt::format("n{} reports that a member has other data after entry {}", node_ + 1, at.index));
}

// With what the first node had at this index.
void ConsensusChecks::compare(const store::Applied& entry, std::size_t node) {
  const auto& [first, first_node] = entries_[entry.at.index - 1];
  if (entry.at != first.at || entry.entry != first.entry) {
    return sim_.violated(
        "same_data",
        fmt::format("the committed entry {0} is lost: n{1} had applied it in term {2}, and n{3} "
                    "applied another entry {0}, of term {4}",
                    entry.at.index, first_node + 1, first.at.term, node + 1, entry.at.term));
  }
  if (entry.data == first.data || !has_portable_digests_) return;
  sim_.violated("same_data", fmt::format("after entry {}, n{} and n{} have different data",
                                         entry.at.index, first_node + 1, node + 1));
}

}  // namespace piccolo::sim
