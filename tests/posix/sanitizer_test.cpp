// Programs that were compiled with a sanitizer.

#include "catch.hpp"
#include "running.hpp"
#include "sanitized.hpp"

namespace piccolo::posix {
namespace {

constexpr const char* with_address = PICCOLO_SANITIZED "address";
constexpr const char* with_thread = PICCOLO_SANITIZED "thread";

const char* reason_to_skip() {
#ifdef __clang__
  return "ThreadSanitizer of clang++ needs addresses that are in use";
#else
  return test::sanitized ? "the sanitizer of this test uses the same addresses" : nullptr;
#endif
}

TEST_CASE("ThreadSanitizer finds a race in a simulation, with the same report each time") {
  if (const char* const why = reason_to_skip()) return test::skip(why);
  const Ended race = run(with_thread, {"race"});
  INFO(race.failure);
  CHECK(race.failure.contains("aborted (SIGABRT) in add at sanitized_program.cpp:"));
  CHECK(race.output.contains("WARNING: ThreadSanitizer: data race"));
  const Ended again = run(with_thread, {"race"});
  CHECK(again.output == race.output);
  CHECK(again.hash == race.hash);
  CHECK(run(with_thread, {"no race"}).output == "done\n");
}

TEST_CASE("AddressSanitizer finds an overflow in a simulation") {
  if (const char* const why = reason_to_skip()) return test::skip(why);
  const Ended overflow = run(with_address, {"overflow"});
  INFO(overflow.failure);
  CHECK(overflow.failure.contains("(SIGABRT) in read_behind_end at sanitized_program.cpp:"));
  CHECK(overflow.output.contains("AddressSanitizer: heap-buffer-overflow"));
  CHECK(run(with_address, {"no race"}).output == "done\n");
}

TEST_CASE("a second program with the same sanitizer is refused") {
  if (const char* const why = reason_to_skip()) return test::skip(why);
  const std::string path = GENERATE(with_address, with_thread);
  World world(1, WorldOptions());
  for (const char* const name : {"a", "b"})
    world.start(world.add_process(world.add_host(name), name, executable(path, {"sleep"})));
  world.run_until_idle();
  REQUIRE(world.failure());
  CHECK(world.failure()->detail.contains("only one"));
}

}  // namespace
}  // namespace piccolo::posix
