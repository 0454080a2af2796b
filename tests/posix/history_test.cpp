// A seed is the same run, whatever ran before it in this process.

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <cfenv>
#include <fstream>
#include <string>

#include "catch.hpp"
#include "empty_folder.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

std::string output_of(const Ended& ended) {
  CHECK(ended.failure == "");
  CHECK(ended.output != "");
  CHECK(!ended.output.contains("exit code"));
  return ended.output;
}

std::string history(const std::string& name, std::uint64_t seed = 1) {
  return output_of(run(PICCOLO_HISTORY, {name}, seed));
}

// The program is $0.
std::string shell(const std::string& script) {
  return output_of(run("/bin/sh", {"-c", script, PICCOLO_HISTORY}));
}

TEST_CASE("the second start of a program is like its first one") {
  const std::string name = GENERATE("open", "set limit", "shared", "discard", "protect", "map");
  INFO(name);
  const std::string first = history(name);
  CHECK(history(name) == first);
}

TEST_CASE("the second execve of a program is like its first one") {
  const std::string first = shell("exec $0 calls");
  CHECK(shell("exec $0 calls") == first);
}

TEST_CASE("the constructor of a library sees the present run") {
  CHECK(history("random", 1) != history("random", 2));
  CHECK(shell("printf a | $0 input; printf b | $0 input") == "97\n98\n");
  CHECK(shell("$0 marker; : > /marker; $0 marker") == "0\n1\n");
  CHECK(shell("$0 limit; ulimit -n 50; $0 limit") == "1024\n50\n");
}

TEST_CASE("a start does not find the stack of an earlier one") {
  CHECK(history("stack") == "used: 0\n");
}

TEST_CASE("an argument is not taken for a variable of an earlier start") {
  CHECK(shell("env -i A=1 /bin/echo x; env -i /bin/echo x A=1") == "x\nx A=1\n");
  CHECK(output_of(run("/bin/echo", {"a\nb"})) == "a\nb\n");
  CHECK(output_of(run("/bin/echo", {"a", "b"})) == "a b\n");
}

TEST_CASE("the state of the x87 unit belongs to one program") {
  const std::string before = history("rounding");
  CHECK(before == "0 0 0xa.aaaaaaaaaaaaaabp-5\n");
  CHECK(history("change rounding") == "c00 4 0xa.aaaaaaaaaaaaaaap-5\n");
  CHECK(std::fegetround() == FE_TONEAREST);
  CHECK(history("rounding") == before);
}

TEST_CASE("the real kernel does not choose when freed memory is cleared") {
  CHECK(history("free") == "freed: 0\n");
}

TEST_CASE("earlier programs do not use up the addresses for processes") {
  for (int i = 0; i < 100; ++i) REQUIRE(run("/bin/true", {std::to_string(i)}).failure == "");
  CHECK(history("fork") == "children: 100\n");
}

TEST_CASE("a program does not see when a real file was read") {
  const EmptyFolder folder;
  std::ofstream("file") << "text";
  const std::string script = "stat -c %X file - < file";
  const std::string before = shell(script);
  const std::array<timespec, 2> times{{{1000, 0}, {0, UTIME_OMIT}}};
  REQUIRE(::utimensat(AT_FDCWD, "file", times.data(), 0) == 0);
  CHECK(shell(script) == before);
}

}  // namespace
}  // namespace piccolo::posix
