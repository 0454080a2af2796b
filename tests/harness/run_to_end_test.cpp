#include "run_to_end.hpp"

#include <stdexcept>

#include "catch.hpp"

namespace piccolo::test {
namespace {

Task<void> ends(Env& env) { co_await env.clock.sleep_for(std::chrono::hours(1)); }

Task<void> waits_forever(Env& env) {
  auto listener = env.network.listen(Endpoint());
  co_await listener->accept();
}

Task<void> throws(Env& env) {
  co_await ends(env);
  throw std::runtime_error("on purpose");
}

std::string end_of(const Program& second, const std::set<ProcessId>& may_wait = {}) {
  World world(1, WorldOptions());
  const HostId host = world.add_host("machine");
  world.start(world.add_process(host, "first", ends));
  world.start(world.add_process(host, "second", second));
  return run_to_end(world, may_wait);
}

TEST_CASE("a simulated test requires that its programs have ended without a failure") {
  CHECK(end_of(ends) == "");
  CHECK(end_of(throws) == "exception: second threw: on purpose");
  CHECK(end_of(waits_forever).starts_with("still running: second\n"));
  CHECK(end_of(waits_forever, {0}).starts_with("still running: second\n"));
  CHECK(end_of(waits_forever, {1}) == "");
}

}  // namespace
}  // namespace piccolo::test
