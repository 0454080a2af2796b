#include <algorithm>
#include <string>

#include "catch.hpp"
#include "shell_run.hpp"

namespace piccolo::posix {
namespace {

constexpr Executable::Limits small{.memory = 64U << 20U, .disk_size = 8U << 20U, .processes = 20};
constexpr int killed = 137;

TEST_CASE("a leak is killed at the host's memory limit, at the same place in each run") {
  for (const std::string way : {"mmap", "brk", "reservation", "shared", "memfd"}) {
    CAPTURE(way);
    const std::string command = "exec $greedy leak " + way;
    const ShellRun first(command, small);
    CHECK(first.code == killed);
    CHECK(first.limit ==
          "out of memory: killed `posix_greedy`; the host has 64 MiB (raise it with `memory`)");
    CHECK(std::ranges::count(first.output, '\n') >= 60);
    CHECK(std::ranges::count(first.output, '\n') < 64);
    CHECK(ShellRun(command, small).output == first.output);
  }
}

TEST_CASE("written pages count as memory, also without a system call") {
  CHECK(ShellRun("exec $greedy fill", small).code == killed);
  CHECK(ShellRun("exec $greedy fill").code == 0);
  CHECK(ShellRun("exec $greedy read", small).code == 0);
  const ShellRun forks("exec $greedy fork", small);
  CHECK(forks.output == "3 children\n");
  CHECK(forks.limit.empty());
}

TEST_CASE("the OOM killer chooses the largest process") {
  const ShellRun run("exec 2>&-; $greedy keep & sleep 1; $greedy fork; wait $!", small);
  CHECK(run.output == "3 children\n");
  CHECK(run.code == killed);
}

TEST_CASE("a full disk fails writes until a file is removed") {
  const ShellRun run("head -c 9M /dev/zero >big; stat -c %s big; stat -fc %a .; rm big; echo a >b",
                     small);
  CHECK(run.output.ends_with("No space left on device\n8388608\n0\n"));
  CHECK(run.limit == "no space on the disk: the host has 8 MiB (raise it with `disk_size`)");
  CHECK(run.code == 0);
  CHECK(ShellRun("touch $(seq 600)", small)
            .output.starts_with("touch: cannot touch '513': No space"));
  CHECK(ShellRun("exec $greedy leak file", small).limit.contains("`disk_size`"));
  const ShellRun shared("cd /dev/shm; head -c 40M /dev/zero >big; stat -c %s big", small);
  CHECK(shared.output.ends_with("No space left on device\n33554432\n"));
  CHECK(shared.limit.contains("`memory`"));
}

TEST_CASE("fork fails at the host's limit of processes") {
  const ShellRun run("exec $greedy bomb", small);
  CHECK(run.output == "19 children, EAGAIN\n");
  CHECK(run.limit.contains("`processes`"));
}

TEST_CASE("programs see the limits of their host") {
  const std::string command = "echo $(head -1 /proc/meminfo) $(stat -fc %b .) $(ulimit -p)";
  CHECK(ShellRun(command, small).output == "MemTotal: 65536 kB 2048 20\n");
  CHECK(ShellRun(command).output == "MemTotal: 2097152 kB 524288 2048\n");
}

TEST_CASE("hundreds of programs run at once") {
  const ShellRun run("for i in $(seq 300); do sleep 9 & done; wait; echo done");
  CHECK(run.failure.empty());
  CHECK(run.output == "done\n");
}

}  // namespace
}  // namespace piccolo::posix
