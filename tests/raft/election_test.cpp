// Elections that only one server can win.

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "catch.hpp"
#include "machine.hpp"
#include "starts.hpp"

namespace piccolo::raft::test {
namespace {

// Servers 1 to 3 vote. Server 4 is a learner, or has been promoted.
Entry with_fourth_server(bool votes) {
  Configuration servers = configuration_from(*new_cluster(4).log[1].data).value();
  servers.servers.back().votes = votes;
  return {1, Entry::Kind::configuration, std::make_shared<const std::string>(to_text(servers))};
}

// Server 3 is down. Returns when no message is in flight.
void time_out(std::vector<Machine>& machines, ServerId server) {
  std::deque<Message> network;
  const auto step = [&](ServerId at, const Event& event) {
    Machine& machine = machines[at - 1];
    for (const Message& message : machine.step(event).messages) network.push_back(message);
    while (const std::size_t waiting = machine.disk().waiting.size()) {
      for (const Message& message : machine.step(Write{waiting}).messages)
        network.push_back(message);
    }
  };
  step(server, LeaderTimeout());
  step(server, ElectionTimeout());
  for (; !network.empty(); network.pop_front()) {
    if (network.front().to != 3) step(network.front().to, Receive{network.front()});
  }
}

TEST_CASE("a learner with the latest entry does not block the election") {
  std::vector<Stored> stored(4, new_cluster(3));
  for (Stored& each : stored) {
    each.log.append(with_fourth_server(false));
    each.vote.term = 2;
  }
  // Server 1 has promoted the learner, but told nobody. So it needs the votes of 2 and 4. Server 2
  // has led term 2, and only the learner has its first entry. It needs the vote of 1.
  stored[0].log.append(with_fourth_server(true));
  stored[3].log.append({2, Entry::Kind::no_op, std::make_shared<const std::string>()});
  std::vector<Machine> machines;
  for (ServerId id = 1; id <= 4; ++id) machines.emplace_back(id, stored[id - 1]);

  time_out(machines, 2);
  time_out(machines, 1);
  CHECK(machines[3].raft().commit_index() == 4);
  CHECK(machines[3].raft().role() == Role::follower);
  machines[1].step(Event(LeaderTimeout()));
  time_out(machines, 1);
  CHECK(machines[0].raft().role() == Role::leader);
}

}  // namespace
}  // namespace piccolo::raft::test
