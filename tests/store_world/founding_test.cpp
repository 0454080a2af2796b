// However early the first member loses its disk, all members end up in one store.

#include "catch.hpp"
#include "scripted_store.hpp"

namespace piccolo::test::founding {

using namespace std::chrono_literals;

void run_until(ScriptedStore& store, const char* probe) {
  const std::size_t before = store.probes[probe];
  const TimePoint end = store.world.now() + 10s;
  while (store.probes[probe] == before && store.world.now() < end) store.run_for(10us);
  REQUIRE(store.probes[probe] > before);
}

TEST_CASE("founding: no member takes the first entry of a founder that has been replaced") {
  for (Duration after = 50us; after < 4ms; after += after / 4) {
    CAPTURE(after / 1us);
    ScriptedStore store(3);
    World& world = store.world;
    for (const HostId host : {0U, 1U, 2U}) world.inject(NewDisk{host}).heal_at(world.now() + 1s);
    run_until(store, "leader elected");
    world.terminate(2);
    store.run_for(after);
    // The kernel of the founder repeats what is lost now, when its successor already runs.
    world.inject(Partition{0, 1}).heal_at(world.now() + 10ms);
    store.run_for(5ms);
    world.inject(NewDisk{0}).heal_at(world.now() + 10ms);
    world.start(2);
    store.run_for(20s);
    for (const HostId node : {0U, 1U, 2U}) {
      CHECK_FALSE(store.logs[node].contains("belongs to cluster"));
      CHECK(store.ask(node, {"SET", "a", "1"}) == "OK");
    }
  }
}

}  // namespace piccolo::test::founding
