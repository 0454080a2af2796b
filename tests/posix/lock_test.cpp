// Bugs of programs with several threads.

#include "catch.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

constexpr std::uint64_t seeds = 50;

// The number of seeds in which the program ends with exit code 1.
std::uint64_t failures(const std::string& name, Duration delay_max) {
  std::uint64_t failed = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Executable program;
    program.path = PICCOLO_LOCKS;
    program.arguments = {name};
    program.lock_delay_max = delay_max;
    int code = -1;
    program.ended = [&code](int with) { code = with; };
    CHECK(run(std::move(program), seed).failure == "");
    REQUIRE((code == 0 || code == 1));
    failed += static_cast<std::uint64_t>(code);
  }
  return failed;
}

TEST_CASE("delays at locks show races of threads") {
  const std::string name = GENERATE("lost update", "check then act");
  INFO(name);
  CHECK(failures(name, std::chrono::milliseconds(2)) > seeds / 10);
  CHECK(failures(name, Duration(0)) == 0);
  CHECK(failures(name + ", corrected", std::chrono::milliseconds(2)) == 0);
}

// The first of some seeds in which the run fails.
Ended first_failure(const std::string& name) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Ended ended = run(PICCOLO_LOCKS, {name}, seed);
    if (!ended.failure.empty()) return ended;
  }
  return {};
}

TEST_CASE("threads that lock in different orders are reported with their locks and stacks") {
  const std::string failure = first_failure("lock order").failure;
  INFO(failure);
  CHECK(failure.contains("threads wait for each other: "));
  CHECK(failure.contains(" at locks.cpp:1"));
  CHECK(failure.contains(" waits for the mutex alice of thread "));
  CHECK(failure.contains(" waits for the mutex bob of thread "));
  CHECK(failure.contains("work at locks.cpp:"));
  CHECK(first_failure("lock order, corrected").failure == "");
}

TEST_CASE("a process whose threads all wait forever is reported") {
  const std::string join = run(PICCOLO_LOCKS, {"join with lock"}).failure;
  INFO(join);
  CHECK(join.contains("thread 1000 waits for the end of thread 1001"));
  CHECK(join.contains("thread 1001 waits for the mutex "));
  const std::string notification = run(PICCOLO_LOCKS, {"lost notification"}).failure;
  CHECK(notification.starts_with("deadlock: program: all threads wait forever: lost_notification"));
}

TEST_CASE("threads that something can wake are no deadlock") {
  CHECK(run(PICCOLO_LOCKS, {"idle pool"}).failure == "");
  CHECK(run(PICCOLO_LOCKS, {"waiting child"}).failure == "");
  CHECK(run(PICCOLO_LOCKS, {"wait for signal"}).failure.starts_with("still running: "));
}

}  // namespace
}  // namespace piccolo::posix
