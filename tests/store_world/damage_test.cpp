// Random campaigns do not damage files, because they could damage those of a majority.

#include <fmt/format.h>

#include <string>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "sanitized.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {

TEST_CASE("a member with a flipped bit refuses to start or has the right data") {
  constexpr int keys = 20;
  const auto value_of = [](int key) { return fmt::format("{:0200}", key); };
  StoreConfig config;
  config.log_bytes = 2000;
  int refusals = 0;
  for (std::uint64_t place = 0; place < (sanitized ? 20 : 200); ++place) {
    CAPTURE(place);
    ScriptedStore store(3, config);
    for (int key = 0; key < keys; ++key) {
      REQUIRE(store.ask(0, {"SET", std::to_string(key), value_of(key)}) == "OK");
    }
    store.world.kill(2);
    store.world.inject(BitFlip{2, mix(place, 1)});
    store.world.start(2);
    store.run_for(std::chrono::seconds(1));
    if (store.error == Errc::damaged_data || store.error == Errc::unknown_version) {
      ++refusals;
      store.error.clear();
      store.world.inject(NewDisk{2}).heal();
      store.world.start(2);
    }
    store.run_for(std::chrono::seconds(3));
    REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(2)}) == "OK");
    store.run_for(std::chrono::seconds(1));
    REQUIRE(store.ask(2, {"INFO"}).contains("role:leader"));
    for (int key = 0; key < keys; ++key) {
      REQUIRE(store.ask(2, {"GET", std::to_string(key)}) == value_of(key));
    }
  }
  CHECK(refusals > 0);
  if (sanitized) WARN("only 20 places under the sanitizers");
}

}  // namespace piccolo::test
