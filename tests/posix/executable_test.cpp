#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <stdexcept>

#include "catch.hpp"
#include "piccolo/os/child_process.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

TEST_CASE("an executable of the machine runs unchanged, and its output is in the log") {
  const Ended ended = run("/bin/echo", {"hello", "world"});
  CHECK(ended.failure == "");
  CHECK(ended.output == "hello world\n");
}

TEST_CASE("a program sleeps in virtual time") {
  const Ended ended = run("/bin/sleep", {"3600"});
  CHECK(ended.failure == "");
  CHECK(ended.took >= std::chrono::hours(1));
}

TEST_CASE("a program that ends with an exit code says so in the log") {
  const Ended ended = run(PICCOLO_SUBJECT, {"exit"});
  CHECK(ended.failure == "");
  CHECK(ended.output == "ended with exit code 7\n");
}

TEST_CASE("a test reads the lines that a program writes") {
  Executable what;
  what.path = "/usr/bin/printf";
  what.arguments = {"one\ntwo\nunfinished"};
  std::vector<std::string> lines;
  what.printed = [&](std::string_view line) { lines.emplace_back(line); };
  CHECK(run(what).failure == "");
  CHECK(lines == std::vector<std::string>{"one", "two"});
}

TEST_CASE("a program that has ended starts again") {
  Executable what;
  what.path = "/bin/echo";
  what.restarts_after = std::chrono::seconds(1);
  int ends = 0;
  what.ended = [&](int) {
    if (++ends == 3) throw std::runtime_error("enough");
  };
  const Ended ended = run(what);
  CHECK(ended.failure.ends_with("enough"));
  CHECK(ended.took >= std::chrono::seconds(2));
}

TEST_CASE("a restarted program gets different random numbers") {
  Executable what;
  what.path = "/usr/bin/od";
  what.arguments = {"-An", "-N8", "/dev/urandom"};
  what.restarts_after = std::chrono::seconds(1);
  std::vector<std::string> lines;
  what.printed = [&](std::string_view line) { lines.emplace_back(line); };
  what.ended = [&](int) {
    if (lines.size() != 1) throw std::runtime_error("enough");
  };
  CHECK(run(what).failure.ends_with("enough"));
  REQUIRE(lines.size() == 2);
  CHECK(lines[0] != lines[1]);
}

TEST_CASE("a program that never waits ends the world") {
  Executable what;
  what.path = PICCOLO_SUBJECT;
  what.arguments = {"busy"};
  what.busy_max = std::chrono::seconds(1);
  const Ended ended = run(what);
  CHECK(ended.failure.contains("` busy-looped for 1"));
  CHECK(ended.failure.ends_with("s; its last error was EBADF from `close`"));
  CHECK(ended.took >= std::chrono::seconds(1));
}

TEST_CASE("the time for which a process is frozen does not count as a busy loop") {
  using std::chrono::milliseconds;
  Executable what;
  what.path = PICCOLO_SUBJECT;
  what.arguments = {"busy"};
  what.busy_max = milliseconds(1000);
  World world(1, WorldOptions());
  const ProcessId busy = world.add_process(world.add_host("machine"), "busy", executable(what));
  world.start(busy);
  InjectedFault pause;
  world.at(TimePoint(milliseconds(100)), [&] { pause = world.inject(Pause{busy}); });
  world.at(TimePoint(milliseconds(5100)), [&] { pause.heal(); });
  CHECK(test::run_to_end(world).contains("` busy-looped for 1"));
  CHECK(world.now() > TimePoint(milliseconds(5900)));
}

TEST_CASE("the same seed gives the same run, and another seed another one") {
  const Ended first = run(PICCOLO_SUBJECT, {"threads"}, 1);
  CHECK(run(PICCOLO_SUBJECT, {"threads"}, 1).hash == first.hash);
  CHECK(run(PICCOLO_SUBJECT, {"threads"}, 2).hash != first.hash);
}

TEST_CASE("a program runs as at its first start, when its libraries were loaded") {
  const Ended first = run(PICCOLO_SUBJECT, {"many calls"});
  INFO(first.failure);
  CHECK(first.output.contains("time: "));
  CHECK(run(PICCOLO_SUBJECT, {"many calls"}).output == first.output);
  CHECK(run(PICCOLO_SUBJECT, {"many calls"}).hash == first.hash);
}

TEST_CASE("the time stamps of the processor follow the virtual clock") {
  const Ended first = run(PICCOLO_SUBJECT, {"time stamps"});
  CHECK(first.failure == "");
  CHECK(run(PICCOLO_SUBJECT, {"time stamps"}).output == first.output);
}

TEST_CASE("the random numbers of the processor follow the seed") {
  const Ended first = run(PICCOLO_SUBJECT, {"random numbers"}, 1);
  CHECK(first.failure == "");
  CHECK(run(PICCOLO_SUBJECT, {"random numbers"}, 1).output == first.output);
  CHECK(run(PICCOLO_SUBJECT, {"random numbers"}, 2).output != first.output);
}

TEST_CASE("the instruction rdpid always reports the first processor") {
  const Ended ended = run(PICCOLO_SUBJECT, {"processor number"});
  CHECK(ended.failure == "");
  CHECK(ended.output == "processor: 0\n");
}

// Otherwise clocks and new processes crash. Some virtual machines ignore the setting, so trying
// those would not show it.
TEST_CASE("the test itself may still read the time stamp counter after a run") {
  CHECK(run("/bin/true", {}).failure == "");
  int setting = 0;
  REQUIRE(::prctl(PR_GET_TSC, &setting) == 0);
  CHECK(setting == PR_TSC_ENABLE);
}

TEST_CASE("a crash ends the world with the stack of the thread") {
  const std::string crash = run(PICCOLO_SUBJECT, {"crash"}).failure;
  CHECK(crash.starts_with("crash: "));
  CHECK(crash.contains("crashed with SIGSEGV at address 0x0 in crash at subject.cpp:"));
  CHECK(crash.contains("\nstack:\n  crash at subject.cpp:"));
  CHECK(crash.contains("\n  main at subject.cpp:"));
  CHECK(run(PICCOLO_SUBJECT, {"crash"}, 2).failure == crash);
  const std::string callback = run(PICCOLO_SUBJECT, {"crash in a callback"}).failure;
  CHECK(callback.contains("\n  crash_in_callback at subject.cpp:"));
  CHECK(callback.contains("\n  main at subject.cpp:"));
  const std::string abort = run(PICCOLO_SUBJECT, {"abort"}).failure;
  CHECK(abort.contains("`posix_subject` aborted (SIGABRT) in main at subject.cpp:"));
}

TEST_CASE("a program without a usable stack does not crash the simulation") {
  const std::string overflow = run(PICCOLO_SUBJECT, {"stack overflow"}).failure;
  CHECK(overflow.contains("\n  overflow_stack at subject.cpp:"));
  CHECK(run(PICCOLO_SUBJECT, {"no stack"}).failure.contains("in lose_stack at subject.cpp:"));
  const std::string call = run(PICCOLO_SUBJECT, {"call of nothing"}).failure;
  CHECK(call.contains("\nstack:\n  0x0\n"));
  CHECK(call.contains("\n  main at subject.cpp:"));
}

TEST_CASE("the kernel stops system calls that do not come from the C library") {
  CHECK(run(PICCOLO_SUBJECT, {"kernel"}).output == "pid 1000\n");
}

TEST_CASE("constants in the code that look like instructions stay as they are") {
  CHECK(run(PICCOLO_SUBJECT, {"constants"}).output ==
        "distance: 14577\nrdtsc: 20e2c148310f\nrdtscp: f9010f\nrdrand: 90f0c70f\n");
}

TEST_CASE("a program cannot send a signal to a real process") {
  os::ChildProcess victim([] { ::pause(); });
  const Ended ended = run(PICCOLO_SUBJECT, {"kill", std::to_string(victim.id())});
  CHECK(ended.output == "kill: -1 ESRCH\n");
  CHECK(!victim.has_ended());
}

TEST_CASE("what cannot run is refused with the reason") {
  CHECK(run("/nowhere").failure.contains("/nowhere: No such file or directory"));
  CHECK(run("/etc/passwd")
            .failure.ends_with("cannot run `/etc/passwd` in a simulation: not an ELF file"));
}

}  // namespace
}  // namespace piccolo::posix
