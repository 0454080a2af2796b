// A seed is the same run, whatever ran before it in this process.

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cfenv>
#include <filesystem>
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
  const std::string name =
      GENERATE("open", "set limit", "shared", "discard", "protect", "map", "stack");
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

TEST_CASE("a start does not find the memory of an earlier one") {
  for (int start = 0; start < 3; ++start) CHECK(history("leftovers") == "found: 0\n");
  for (const std::string pages : {"16", "1024"}) {
    const std::string script = "$0 leftovers; : > /wild" + pages + "; $0 leftovers";
    CHECK(run("/bin/sh", {"-c", script, PICCOLO_HISTORY}).failure.contains("SIGSEGV"));
  }
}

TEST_CASE("an argument is not taken for a variable of an earlier start") {
  CHECK(shell("env -i A=1 /bin/echo x; env -i /bin/echo x A=1") == "x\nx A=1\n");
  CHECK(output_of(run("/bin/echo", {"a\nb"})) == "a\nb\n");
  CHECK(output_of(run("/bin/echo", {"a", "b"})) == "a b\n");
}

TEST_CASE("a start gets its own arguments, if they are as long as earlier ones") {
  CHECK(shell("$0 words ab; $0 words cd") == "words ab ab 0\nwords cd cd 0\n");
  CHECK(shell("for i in 1 2; do cat /proc/self/cmdline $i 2>&- | tr '\\0' ' '; done; echo") ==
        "cat /proc/self/cmdline 1 cat /proc/self/cmdline 2 \n");
}

TEST_CASE("the constructor of a library can read and change the arguments") {
  CHECK(shell("$0 letter a x; $0 letter c y; $0 letter c y") ==
        "letter moved:x moved:b - 97\nletter moved:y moved:d - 99\nletter moved:y moved:d - 99\n");
  CHECK(shell("$0 path /etc x; $0 path /not x") == "1\n0\n");
}

TEST_CASE("a program is linked once for all arguments of the same lengths") {
  const EmptyFolder folder;
  std::filesystem::copy_file(PICCOLO_HISTORY_LIBRARY, "library.so");
  const int events = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  REQUIRE(::inotify_add_watch(events, "library.so", IN_ACCESS) >= 0);
  const auto reads_library = [events](const std::string& word) {
    Executable program;
    program.path = PICCOLO_HISTORY;
    program.arguments = {"words", word};
    program.environment = {"LD_PRELOAD=./library.so"};
    CHECK(output_of(run(program)) == "words " + word + " " + word + " 0\n");
    std::array<char, 4096> buffer{};
    return ::read(events, buffer.data(), buffer.size()) > 0;
  };
  CHECK(reads_library("ab"));
  CHECK_FALSE(reads_library("cd"));
  CHECK(reads_library("abc"));
  ::close(events);
}

TEST_CASE("loops that poll or lack a resource make few calls") {
  CHECK(std::stol(history("naps")) < 1'260);
  CHECK(history("counted naps") == "ms: 5\n");
  CHECK(std::stol(history("paced work")) > 19'000);
  CHECK(std::stol(history("exact naps")) > 49'000);
  CHECK(std::stol(history("failures")) < 10'000);
  CHECK(std::stol(history("answers")) > 40'000);
}

TEST_CASE("programs do not share the addresses that all of them propose for their heaps") {
  CHECK(history("hints") == "small: 0\nlarge: 1\nafter it: 1\n");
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
