// Reads that are waiting while the members change.

#include "property.hpp"
#include "starts.hpp"

using namespace piccolo::raft;
using namespace piccolo::raft::test;

TEST_CASE("a read does not wait for a server that has been removed") {
  Raft leader(1, new_cluster(2));
  leader.step(ElectionTimeout());
  leader.step(Receive{{2, 1, leader.term() + 1, RequestVoteReply{true, true}}});
  leader.step(Receive{{2, 1, leader.term(), RequestVoteReply{false, true}}});
  REQUIRE(leader.role() == Role::leader);
  leader.step(Durable{leader.log().last()});
  AppendEntriesReply stored;
  stored.success = true;
  stored.match = leader.log().last_index();
  leader.step(Receive{{2, 1, leader.term(), stored}});
  REQUIRE(!leader.step(Read{7}).read);

  Configuration alone = leader.configuration();
  alone.servers.pop_back();
  const Actions actions = leader.step(ChangeConfiguration{alone});
  REQUIRE(actions.proposed != 0);
  REQUIRE(actions.read);
  CHECK(actions.read->index == stored.match);
}
