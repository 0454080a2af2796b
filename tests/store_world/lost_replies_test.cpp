// The leader, or the connection to it, fails while it has a write that another member has
// forwarded.

#include <chrono>
#include <string>

#include "catch.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {

TEST_CASE("a forwarded write is executed at most once, whenever the leader or its link fails") {
  using namespace std::chrono_literals;
  const FaultKind fault = GENERATE(FaultKind::crash, FaultKind::pause, FaultKind::hup);
  int rebuilt = 0;
  int closed = 0;
  for (Duration after = 0ms; after < 24ms; after += 2ms) {
    CAPTURE(fault, after.count());
    ScriptedStore store(3);
    const InjectedFault to_leader = store.world.inject(Delay{1, 0, 4ms});
    const InjectedFault from_leader = store.world.inject(Delay{0, 1, 4ms});
    const InjectedFault slow = store.world.inject(SlowDisk{2, 4ms});
    InjectedFault paused;
    store.world.at(store.world.now() + after, [&] {
      if (fault == FaultKind::crash) {
        store.world.kill(0);
      } else if (fault == FaultKind::pause) {
        paused = store.world.inject(Pause{0});
      } else {
        for (int each = 0; each < 2; ++each) store.world.inject(Hup{0, 1, HangUp::reset, 0});
      }
    });
    const auto replies = store.pipeline(1, 1, {"INCRBY", "n", "5"});
    store.run_for(3s);
    paused.heal();
    store.run_for(1s);
    const std::string value = store.ask(2, {"GET", "n"});
    if (replies && !replies->front().text.starts_with("UNKNOWN ")) {
      CHECK(replies->front().integer == 5);
      CHECK(value == "5");
    } else {
      CHECK((value.empty() || value == "5"));
    }
    if (!replies) ++closed;
    if (store.probes["lost reply rebuilt"] > 0) ++rebuilt;
  }
  // Only a failover closes the connection. Otherwise the member finds the reply in the log.
  CHECK((closed == 0) == (fault == FaultKind::hup));
  if (fault == FaultKind::hup) CHECK(rebuilt > 0);
}

}  // namespace piccolo::test
