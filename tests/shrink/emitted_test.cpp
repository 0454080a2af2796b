// The output of `shrink --emit-test` compiles, passes when the bug is fixed, and equals
// emitted_case.inc.

#include <fstream>
#include <sstream>

#include "catch.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "zoo.hpp"

namespace {

piccolo::zoo::Specimen specimen() {
  for (auto& each : piccolo::zoo::all_specimens()) {
    if (each.broken.name == "register.stale-read") return each;
  }
  throw std::logic_error("the zoo has no such specimen");
}

// The fixed world, under the name of the broken one.
std::vector<piccolo::sim::WorldDescription> worlds() {
  auto mended = specimen().correct;
  mended.name = specimen().broken.name;
  return {mended};
}

}  // namespace

#include "emitted_case.inc"

TEST_CASE("emitted_case.inc is the current output for its seed") {
  using namespace piccolo::sim;
  const WorldDescription world = specimen().broken;
  ShrinkOptions options;
  options.jobs = 2;
  options.time_budget = piccolo::Duration(0);
  const auto result = shrink(world, Scenario(world), 3, options);
  REQUIRE(result.has_value());
  std::ostringstream text;
  text << std::ifstream(PICCOLO_SOURCE_DIR "/tests/shrink/emitted_case.inc").rdbuf();
  // To update it: zoo shrink 3 --world register.stale-read --emit-test, without
  // the keys that only the command adds: `check`, `trace_hash` and `version`.
  CHECK(text.str() == repro_test_case(*result, world.name, "zoo"));
}
