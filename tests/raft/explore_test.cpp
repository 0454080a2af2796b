#include "explorer.hpp"
#include "property.hpp"
#include "sanitized.hpp"
#include "starts.hpp"

using namespace piccolo::raft::test;

namespace {

void check(const Explored& explored) {
  std::string schedule;
  for (const std::string& line : explored.schedule) schedule += "\n" + line;
  INFO(explored.violation << schedule);
  CHECK(explored.violation.empty());
}

}  // namespace

TEST_CASE("no order of events near known mistakes violates safety") {
  const std::size_t states = piccolo::test::sanitized ? 20'000 : 200'000;
  for (const Start& start : starts()) {
    INFO(start.name);
    const Explored explored = Explorer(start).run(~std::size_t(), states);
    check(explored);
    CHECK(explored.states >= states);
  }
}

TEST_CASE("no order of events after random runs violates safety") {
  const std::uint64_t samples = piccolo::test::sanitized ? 20 : 200;
  for (std::uint64_t seed = 1; seed <= samples; ++seed) {
    INFO("seed " << seed);
    check(Explorer(sampled_start(seed, 500)).run(~std::size_t(), 20'000));
  }
}
