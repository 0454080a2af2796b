// How much is said until a server that is behind has the leader's log.

#include <deque>
#include <functional>

#include "machine.hpp"
#include "property.hpp"
#include "starts.hpp"

using namespace piccolo::raft;
using namespace piccolo::raft::test;

namespace {

struct Terms {
  Term term;
  std::size_t entries;
};

Stored stored(std::initializer_list<Terms> log) {
  Stored made = new_cluster(2);
  for (const Terms& terms : log) {
    for (std::size_t entry = 0; entry < terms.entries; ++entry) {
      made.log.append({terms.term, Entry::Kind::command, std::make_shared<const std::string>("x")});
    }
    made.vote.term = terms.term;
  }
  return made;
}

// Two servers. Their messages arrive in order, unless `is_lost`.
class Pair {
 public:
  Pair(Stored leader, Stored follower) {
    machines_.emplace_back(1, std::move(leader));
    machines_.emplace_back(2, std::move(follower));
  }

  void step(ServerId server, const Happening& happening) {
    Machine& machine = machines_[server - 1];
    for (const Message& message : machine.step(happening).messages) network_.push_back(message);
    const std::size_t waiting = machine.disk().waiting.size();
    if (waiting > 0) step(server, Write{waiting});
  }

  void talk() {
    while (!network_.empty()) {
      const Message message = network_.front();
      network_.pop_front();
      ++messages;
      REQUIRE(messages < 1'000);
      if (std::holds_alternative<InstallSnapshot>(message.body)) ++snapshots;
      const auto* const reply = std::get_if<AppendEntriesReply>(&message.body);
      if (reply != nullptr && !reply->success) ++refusals;
      if (is_lost && is_lost(message)) continue;
      step(message.to, Event(Receive{message}));
    }
  }

  // The second server starts again with other files.
  void replace_follower(Stored stored) {
    machines_.pop_back();
    machines_.emplace_back(2, std::move(stored));
  }

  void elect() {
    step(2, Event(LeaderTimeout()));
    for (int attempt = 0; attempt < 2; ++attempt) {  // the first may only tell the latest term
      step(1, Event(ElectionTimeout()));
      talk();
    }
    REQUIRE(raft(1).role() == Role::leader);
  }

  const Raft& raft(ServerId server) const { return machines_[server - 1].raft(); }
  void check_same() const {
    CHECK(raft(2).log().last() == raft(1).log().last());
    CHECK(raft(1).commit_index() == raft(1).log().last_index());
  }

  std::function<bool(const Message&)> is_lost;
  std::size_t messages = 0;
  std::size_t refusals = 0;
  std::size_t snapshots = 0;

 private:
  std::vector<Machine> machines_;
  std::deque<Message> network_;
};

}  // namespace

TEST_CASE("a diverged log is compared by terms, not by entries") {
  Pair pair(stored({{1, 100}, {4, 5'000}, {6, 5'000}}), stored({{1, 200}, {2, 5'000}, {3, 6'000}}));
  pair.elect();
  pair.check_same();
  CHECK(pair.refusals <= 4);
  CHECK(pair.messages < 40);
}

TEST_CASE("a server that needs a snapshot gets it once") {
  Stored leader = stored({{1, 100}, {2, 100}});
  leader.snapshot = {leader.log.at(150), configuration_from(*leader.log[1].data).value()};
  leader.log.drop_through(120);
  Pair pair(leader, new_cluster(2));
  SECTION("at once") {
    pair.elect();
    CHECK(pair.snapshots == 1);
  }
  SECTION("and its answer is lost") {
    pair.is_lost = [](const Message& message) {
      return std::holds_alternative<InstallSnapshotReply>(message.body);
    };
    pair.elect();
    pair.step(1, Event(HeartbeatTimeout()));
    pair.talk();
    CHECK(pair.snapshots == 1);
  }
  SECTION("unless the connection is lost") {
    pair.is_lost = [&pair](const Message&) { return pair.snapshots == 1; };
    pair.elect();
    pair.is_lost = nullptr;
    pair.step(1, Event(SnapshotLost{2}));
    pair.step(1, Event(HeartbeatTimeout()));
    pair.talk();
    CHECK(pair.snapshots == 2);
  }
  pair.check_same();
  CHECK(pair.raft(2).snapshot() == leader.snapshot);
}

TEST_CASE("leadership is transferred") {
  Pair pair(stored({{1, 100}}), stored({}));
  pair.elect();
  pair.step(1, Event(TransferLeadership{2}));
  pair.talk();
  CHECK(pair.raft(2).role() == Role::leader);
  CHECK(pair.raft(1).leader() == 2);
}

TEST_CASE("a server with a later snapshot than its leader needs none") {
  Stored follower = stored({{1, 100}, {2, 100}});
  const Stored leader = follower;
  follower.snapshot = {follower.log.at(200), configuration_from(*follower.log[1].data).value()};
  follower.log.drop_through(200);
  Pair pair(leader, follower);
  pair.elect();
  pair.check_same();
  CHECK(pair.snapshots == 0);
}

TEST_CASE("a server with an old copy of its files gets the entries again") {
  const Stored old = stored({{1, 100}});
  Pair pair(stored({{1, 200}}), old);
  pair.elect();
  pair.replace_follower(old);
  pair.messages = 0;
  for (int heartbeat = 0; heartbeat < 2; ++heartbeat) {
    pair.step(1, Event(HeartbeatTimeout()));
    pair.talk();
  }
  pair.check_same();
  CHECK(pair.messages < 20);
}

TEST_CASE("a long log is dropped a part at a time") {
  Pair pair(stored({{1, 1'000}}), stored({}));
  pair.elect();
  pair.step(1, TakeSnapshot{900, 800});
  const Index first = pair.raft(1).log().base().index;
  CHECK(first > 0);
  CHECK(first < 800);
  for (int step = 0; step < 20; ++step) pair.step(1, Event(HeartbeatTimeout()));
  CHECK(pair.raft(1).log().base().index == 800);
  pair.talk();
  pair.check_same();
}

TEST_CASE("a leader ignores an acknowledgement of entries that it does not have") {
  Pair pair(stored({{1, 100}}), stored({}));
  pair.elect();
  const Term term = pair.raft(1).term();
  pair.step(1, Event(Receive{{2, 1, term, AppendEntriesReply{true, 1'000'000, 0, {}, 0}}}));
  pair.step(1, Event(Receive{{2, 1, term, InstallSnapshotReply{1'000'000}}}));
  CHECK(pair.raft(1).match_of(2) == pair.raft(1).log().last_index());
}
