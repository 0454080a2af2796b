#include "describe.hpp"

namespace piccolo::raft::test {
namespace {

std::string text(std::uint64_t number) { return std::to_string(number); }
std::string text(Position position) { return text(position.index) + "@" + text(position.term); }

std::string text(const Configuration& configuration) {
  std::string all;
  for (const Server& server : configuration.servers) {
    all += (server.votes ? " " : " learner ") + text(server.id);
  }
  return all;
}

std::string text(const RequestVote& request) {
  return (request.is_pre_vote ? "RequestVote (pre-vote), last " : "RequestVote, last ") +
         text(request.last_log);
}

std::string text(const RequestVoteReply& reply) {
  return std::string(reply.granted ? "vote" : "no vote") + (reply.is_pre_vote ? " (pre-vote)" : "");
}

std::string text(const AppendEntries& request) {
  std::string all = "AppendEntries after " + text(request.prev_log) + ":";
  Index index = request.prev_log.index;
  for (const Entry& entry : request.entries) all += " " + text(Position{++index, entry.term});
  return all + ", committed " + text(request.leader_commit) + ", round " + text(request.round);
}

std::string text(const AppendEntriesReply& reply) {
  const std::string round = ", round " + text(reply.round);
  if (reply.success) return "has entries up to " + text(reply.match) + round;
  return "lacks " + text(reply.rejected) + ", perhaps has " + text(reply.hint) + round;
}

std::string text(const InstallSnapshot& request) {
  return "InstallSnapshot " + text(request.snapshot.last_included);
}

std::string text(const InstallSnapshotReply& reply) {
  return "has entries up to " + text(reply.match) + " of a snapshot";
}

std::string text(const TimeoutNow&) { return "TimeoutNow"; }

std::string text(const Receive& event) {
  const Message& message = event.message;
  return "gets from " + text(message.from) + " in term " + text(message.term) + ": " +
         std::visit([](const auto& body) { return text(body); }, message.body);
}

std::string text(const Receiving& event) { return "gets a part from " + text(event.from); }
std::string text(const HeartbeatTimeout&) { return "heartbeat time-out"; }
std::string text(const LeaderTimeout&) { return "leader time-out"; }
std::string text(const ElectionTimeout&) { return "election time-out"; }
std::string text(const Propose& event) { return "proposes '" + *event.command + "'"; }
std::string text(const Read& event) { return "read " + text(event.id); }
std::string text(const Durable& event) { return "has on disk " + text(event.last); }
std::string text(const SnapshotTaken& event) { return "snapshot " + text(event.last_included); }
std::string text(const SnapshotLost& event) { return "lost connection to " + text(event.to); }
std::string text(const ChangeConfiguration& event) { return "configures" + text(event.next); }
std::string text(const Found& event) { return "founds" + text(event.servers); }
std::string text(const TransferLeadership& event) { return "transfers to " + text(event.to); }

std::string text(const Event& event) {
  return std::visit([](const auto& each) { return text(each); }, event);
}
std::string text(const TakeSnapshot& event) {
  return "takes a snapshot of " + text(event.last_included) + ", drops the log through " +
         text(event.drop_through);
}
std::string text(const Write& event) { return "writes " + text(event.changes) + " changes"; }
std::string text(const Restart& event) {
  return "restarts with " + text(event.changes) + " waiting changes";
}

}  // namespace

std::string describe(const Happening& happening) {
  return std::visit([](const auto& each) { return text(each); }, happening);
}

std::string describe(const Machine& machine) {
  const Raft& raft = machine.raft();
  const Log& log = raft.log();
  constexpr const char* roles[] = {"follower", "pre-candidate", "candidate", "leader"};
  std::string all = "server " + text(raft.self()) + ": " +
                    roles[static_cast<std::size_t>(raft.role())] + " of " + text(raft.leader()) +
                    ", term " + text(raft.term()) + ", voted for " +
                    text(machine.disk().stored.vote.voted_for) + ", log (" + text(log.base()) + ")";
  // Long logs only as the places where the term changes.
  for (Index index = log.base().index + 1; index <= log.last_index(); ++index) {
    const bool is_end = index == log.last_index() || log[index + 1].term != log[index].term;
    if (is_end) all += " " + text(log.at(index));
  }
  return all + ", committed " + text(raft.commit_index()) + ", on disk up to " +
         text(machine.disk().durable()) + ", servers" + text(raft.configuration());
}

}  // namespace piccolo::raft::test
