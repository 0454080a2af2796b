// Starts, steps and messages of a node, and what it promises with them.

#include "piccolo/consensus/world/member_checks.hpp"

#include <algorithm>
#include <initializer_list>
#include <iterator>

#include "piccolo/core/random.hpp"

namespace piccolo::sim {
namespace {

using Occasion = DiskAudits::Occasion;

std::uint64_t digest_of_numbers(std::initializer_list<std::uint64_t> numbers) noexcept {
  std::uint64_t digest = 0;
  for (const std::uint64_t number : numbers) digest = mix64(digest + number + golden_gamma);
  return digest;
}

// The content of entries and snapshots is compared with the ledger when they are stored.
struct BodyDigest {
  static std::uint64_t bit(bool flag) noexcept { return flag ? 1 : 0; }

  std::uint64_t operator()(const raft::RequestVote& body) const noexcept {
    return digest_of_numbers(
        {body.last_log.index, body.last_log.term, bit(body.is_pre_vote), bit(body.is_transfer)});
  }
  std::uint64_t operator()(const raft::RequestVoteReply& body) const noexcept {
    return digest_of_numbers({bit(body.is_pre_vote), bit(body.granted)});
  }
  std::uint64_t operator()(const raft::AppendEntries& body) const noexcept {
    return digest_of_numbers({body.prev_log.index, body.prev_log.term, body.entries.size(),
                              body.leader_commit, body.round});
  }
  std::uint64_t operator()(const raft::AppendEntriesReply& body) const noexcept {
    return digest_of_numbers({bit(body.success), body.match, body.rejected, body.hint.index,
                              body.hint.term, body.round});
  }
  std::uint64_t operator()(const raft::InstallSnapshot& body) const noexcept {
    return digest_of_numbers({body.snapshot.last_included.index, body.snapshot.last_included.term});
  }
  std::uint64_t operator()(const raft::InstallSnapshotReply& body) const noexcept {
    return body.match;
  }
  std::uint64_t operator()(const raft::TimeoutNow&) const noexcept { return 0; }
};

std::uint64_t digest_of_message(const raft::Message& message) {
  return digest_of_numbers(
      {message.term, message.body.index(), std::visit(BodyDigest(), message.body)});
}

// Nothing unless it is an answer to a leader.
std::optional<raft::Index> match_in(const raft::Message& message) noexcept {
  if (const auto* const reply = std::get_if<raft::AppendEntriesReply>(&message.body))
    return reply->success ? reply->match : 0;
  if (const auto* const reply = std::get_if<raft::InstallSnapshotReply>(&message.body))
    return reply->match;
  return std::nullopt;
}

}  // namespace

void MemberChecks::fail(const char* invariant, const std::string& what) {
  has_failed_ = true;
  sim_.violated(invariant, fmt::format("n{} {}", node_ + 1, what));
}

void MemberChecks::lose_files() {
  if (id() != 0) ledger_.lost.insert(id());
  promises_ = {.vote = {}, .is_damaged = is_damaged()};
}

void MemberChecks::gives_up_files() {
  require(is_damaged(), "promises", "gives up its files as damaged, but no fault has damaged them");
}

// Then its identity shows whether it has one.
bool MemberChecks::may_have_new_disk() const {
  return sim_.world().fault_counts()[FaultKind::new_disk].injected > 0;
}

void MemberChecks::opened(const raft::Raft& raft, const store::ServerFiles& files) {
  const bool may_be_new = may_have_new_disk() || (is_damaged() && files.is_repairing());
  if (may_be_new && raft.self() != id()) lose_files();
  const std::string complaint = ledger_.complaint_about(
      {raft.self(), files.cluster(), raft.vote(), raft.snapshot(), raft.log()}, promises_);
  if (!require(complaint.empty(), "promises", "has started again, and {}", complaint)) return;
  require(!ledger_.lost.contains(raft.self()), "promises",
          "has lost its files, but not its identity");
  promises_.id = raft.self();
  raft_ = &raft;
  files_ = &files;
  last_ = ledger_.find(raft.log().last());
  require(raft.commit_index() <= raft.snapshot().last_included.index, "commits",
          "starts with a commit index that it cannot know");
  knows_ = {};
  read_.reset();
  is_loading_ = false;
  next_audit_ = Occasion::restarted;
  remember();
}

void MemberChecks::remember() {
  before_ = {raft_->role(),
             raft_->vote(),
             raft_->leader(),
             raft_->commit_index(),
             raft_->snapshot().last_included.index,
             raft_->log().base().index,
             last_};
}

void MemberChecks::stepped(const raft::Event& event, const raft::Actions& actions) {
  if (has_failed_) return;
  const auto* const receive = std::get_if<raft::Receive>(&event);
  const Step step{event, actions, receive == nullptr ? nullptr : &receive->message};
  check_members_in_use();
  learn(step);
  if (!check_log(step)) return;
  check_term(step);
  if (const auto* const request = step.got<raft::RequestVote>()) check_vote(step, *request);
  check_campaign(step);
  check_follower(step);
  check_commit();
  check_read(step);
  check_proposal(step);
  if (was_leader()) check_leader(step);
  if (is_leader() && !was_leader()) check_new_leader();
  if (raft_->role() != before_.role || !has_same_term() ||
      (!is_leader() && step.is<raft::ElectionTimeout>() != nullptr && actions.restart_timers))
    knows_ = {};
  remember();
}

void MemberChecks::learn(const Step& step) {
  const auto is_member = [this](raft::ServerId server) {
    return last_->members().find(server) != nullptr;
  };
  if (const auto* const reply = step.got<raft::RequestVoteReply>()) {
    const raft::Role asks = reply->is_pre_vote ? raft::Role::pre_candidate : raft::Role::candidate;
    const raft::Term term = before_.vote.term + (reply->is_pre_vote ? 1 : 0);
    if (reply->granted && before_.role == asks && step.message->term == term)
      knows_.votes.insert(step.message->from);
  }
  if (!was_leader()) return;
  const auto* const receiving = step.is<raft::Receiving>();
  if (receiving != nullptr && is_member(receiving->from)) knows_.heard.insert(receiving->from);
  if (step.message == nullptr || step.message->term != before_.vote.term) return;
  const std::optional<raft::Index> match = match_in(*step.message);
  if (!match || !is_member(step.message->from)) return;
  knows_.heard.insert(step.message->from);
  raft::Index& known = knows_.acknowledged[step.message->from];
  known = std::max(known, *match);
}

void MemberChecks::sent(const raft::Message& message) {
  if (has_failed_) return;
  ledger_.in_flight[{message.from, message.to}].push_back(digest_of_message(message));
  const auto* const request = std::get_if<raft::RequestVote>(&message.body);
  const auto* const reply = std::get_if<raft::RequestVoteReply>(&message.body);
  const bool grants = reply != nullptr && reply->granted;
  if ((request != nullptr && request->is_pre_vote) || (grants && reply->is_pre_vote)) {
    require(request == nullptr || message.term == raft_->term() + 1 ||
                before_.role != raft::Role::pre_candidate,
            "elections", "asks for pre-votes with a wrong term");
  } else {
    require(message.term == raft_->term(), "elections", "sends a message of term {} in term {}",
            message.term, raft_->term());
    promise_vote({message.term, request != nullptr ? id() : grants ? message.to : 0});
  }
  require(request == nullptr || request->last_log == last_->at || is_leader(), "elections",
          "asks for votes with another log than it has");
  if (const auto* const entries = std::get_if<raft::AppendEntries>(&message.body))
    check_size(*entries);
  if (const std::optional<raft::Index> match = match_in(message)) acknowledges(message, *match);
}

void MemberChecks::promise_vote(raft::Vote vote) {
  raft::Vote& said = promises_.vote;
  if (vote.term == said.term && (vote.voted_for == 0 || vote == said)) return;
  require(vote.term > said.term || (vote.term == said.term && said.voted_for == 0), "elections",
          "votes twice in term {}, or returns to it", vote.term);
  said = vote;
  consider_audit(next_audit_ == Occasion::restarted ? next_audit_ : Occasion::voted);
}

void MemberChecks::acknowledges(const raft::Message& message, raft::Index match) {
  ConsensusLedger::Term& term = ledger_.terms[message.term];
  term.answered_at[id()] = ledger_.moment();
  if (match == 0) return;
  const LoggedEntry& entry = ledger_.in_log_of(*last_, match);
  const bool is_same = entry.at.index == match && term.last != nullptr &&
                       &ledger_.in_log_of(*term.last, match) == &entry;
  require(is_same, "replication", "acknowledges entry {}, but does not have the leader's", match);
  require(match <= files_->durable().index, "promises",
          "acknowledges entry {}, but its disk has only {}", match, files_->durable().index);
  promise_entries(entry);
}

void MemberChecks::promise_entries(const LoggedEntry& last) {
  if (promises_.kept != nullptr && last.at.index <= promises_.kept->at.index) return;
  promises_.kept = &last;
  promises_.cluster = files_->cluster();
  if (ledger_.cluster == 0) ledger_.cluster = promises_.cluster;
  require(promises_.cluster != 0 && promises_.cluster == ledger_.cluster, "promises",
          "stores entries, but does not belong to their cluster");
  consider_audit(std::exchange(next_audit_, Occasion::acknowledged));
}

void MemberChecks::consider_audit(Occasion occasion) {
  audits_.consider(std::exchange(has_disk_error_, false) ? Occasion::disk_failed : occasion, node_,
                   promises_);
}

void MemberChecks::names_changed() {
  if (!has_failed_ && id() != 0 && !may_have_new_disk())
    audits_.consider(Occasion::names_changed, node_, promises_);
}

void MemberChecks::received(const raft::Message& message) {
  std::vector<std::uint64_t>& digests = ledger_.in_flight[{message.from, id()}];
  // From the end: the beginning has those that were lost.
  const auto found = std::find(digests.rbegin(), digests.rend(), digest_of_message(message));
  if (found != digests.rend()) {
    digests.erase(std::next(found).base());
  } else if (!has_failed_) {
    fail("links", "receives a message that was not sent to it, or for the second time");
  }
}

}  // namespace piccolo::sim
