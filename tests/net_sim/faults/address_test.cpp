// Names with several addresses, and hosts that change theirs.

#include <set>

#include "../datagram_lab.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::test {
namespace {

// Looks up the name, and tries each of its IPv4 addresses for a second.
Task<void> tries_each_address(Env& env, std::string name, std::string* tour) {
  const auto found = co_await env.network.resolve(name, 80);
  for (const Endpoint& each : found.value()) {
    *tour += (tour->empty() ? "" : ", ") + each.address.to_string();
    if (!each.address.is_v4()) continue;
    const auto stream = co_await with_timeout(env.clock, seconds(1), env.network.connect(each));
    *tour += " " + outcome(stream);
  }
}

Task<void> listens_once_at(Env& env, Lab* lab, Endpoint local) {
  lab->diary.note(env, outcome(env.network.listen(local)));
  co_return;
}

std::string tour_of(Lab& lab, const std::string& name) {
  std::string tour;
  lab.run(lab.client, [&](Env& env) { return tries_each_address(env, name, &tour); });
  lab.run_for(seconds(10));
  return tour;
}

TEST_CASE("the dead addresses of a name come first, and are silent or refuse") {
  Lab lab;
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  InjectedFault silent = lab.world.inject(DeadAddress{lab.server});
  InjectedFault refusing = lab.world.inject(DeadAddress{lab.server, true});
  CHECK(tour_of(lab, "server") ==
        "10.192.0.2 timed_out, 10.193.0.2 connection_refused, 10.0.0.2 ok, fd00::c0:0:2, "
        "fd00::c1:0:2, fd00::2");
  CHECK(lab.world.fault_counts()[FaultKind::dead_address].observed >= 2);
  silent.heal();
  refusing.heal();
  CHECK(tour_of(lab, "server") == "10.0.0.2 ok, fd00::2");
  CHECK(tour_of(lab, "10.192.0.2") == "10.192.0.2 connection_refused");
  CHECK(tour_of(lab, "10.194.0.2") == "10.194.0.2 timed_out");
}

TEST_CASE("a name for several hosts has all their addresses, in changing order") {
  Lab lab;
  const HostId down = lab.world.add_host("down");
  lab.world.add_name("service", {lab.server, down});
  lab.world.power_off(down);
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  std::set<std::string> tours;
  for (int lookup = 0; lookup < 20; ++lookup) tours.insert(tour_of(lab, "service"));
  CHECK(tours == std::set<std::string>{"10.0.0.2 ok, 10.0.0.3 timed_out, fd00::2, fd00::3",
                                       "10.0.0.3 timed_out, 10.0.0.2 ok, fd00::3, fd00::2"});
}

TEST_CASE("a fixed address is reachable, stays, and displaces a host that has it by chance") {
  Lab lab;
  const HostId other = lab.world.add_host("other");
  lab.world.fix_address(other, Address::v4(10, 1, 0, 1));
  lab.world.fix_address(lab.server, Address::v4(10, 0, 0, 1));
  CHECK(lab.world.host_address(lab.client).to_string() == "10.2.0.1");
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  lab.world.inject(NewAddress{lab.server}).heal();
  CHECK(tour_of(lab, "server") == "10.0.0.1 ok, fd00::2");
  CHECK(tour_of(lab, "10.0.0.2") == "10.0.0.2 timed_out");
  CHECK(lab.world.fault_counts()[FaultKind::new_address].injected == 0);
}

TEST_CASE("a host returns with a new address, its name follows, and the old address is silent") {
  Lab lab;
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  lab.run_for(seconds(1));
  const Endpoint old = lab.at_server();
  InjectedFault move = lab.world.inject(NewAddress{lab.server});
  CHECK(tour_of(lab, "server") == "10.0.0.2 timed_out, fd00::2");
  move.heal();
  CHECK(tour_of(lab, "server") == "10.1.0.2 ok, fd00::1:0:2");
  CHECK(tour_of(lab, "10.0.0.2") == "10.0.0.2 timed_out");
  lab.run(lab.server, [&](Env& env) { return listens_once_at(env, &lab, old); });
  lab.run_for(seconds(1));
  CHECK(lab.diary.lines() == Lines{"31s address_not_available"});
  CHECK(lab.world.fault_counts()[FaultKind::new_address].observed >= 2);
  CHECK(lab.world.fault_counts()[FaultKind::power_loss].observed == 0);
}

}  // namespace
}  // namespace piccolo::test
