// The simulated kernel answers system calls as the real one does.

#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <memory>

#include "catch.hpp"
#include "empty_folder.hpp"
#include "piccolo/os/child_process.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

std::string for_real(const std::string& subject) {
  return os::run({.arguments = {PICCOLO_SUBJECT, subject}}).output;
}

void compare(const std::string& subject) {
  const EmptyFolder folder;
  const std::string expected = for_real(subject);
  CHECK(expected.size() > 20);
  const Ended ended = run(PICCOLO_SUBJECT, {subject});
  CHECK(ended.failure == "");
  CHECK(ended.output == expected);
  CHECK(std::filesystem::is_empty("."));
}

TEST_CASE("files behave as on Linux") { compare("files"); }
TEST_CASE("placed writes, appends and locks behave as on Linux") { compare("placed writes"); }
TEST_CASE("mapped files behave as on Linux") { compare("mappings"); }
TEST_CASE("pipes and pairs of sockets behave as on Linux") { compare("pipes"); }
TEST_CASE("epoll, eventfd and timerfd behave as on Linux") { compare("events"); }
TEST_CASE("signals behave as on Linux") { compare("signals"); }
TEST_CASE("threads behave as on Linux") { compare("threads"); }
TEST_CASE("TCP sockets behave as on Linux") { compare("tcp"); }
TEST_CASE("UDP sockets behave as on Linux") { compare("udp"); }
TEST_CASE("network interfaces are described as on Linux") { compare("interfaces"); }
TEST_CASE("sockets of the machine itself behave as on Linux") { compare("unix"); }
TEST_CASE("asynchronous reads and writes behave as on Linux") { compare("async"); }
TEST_CASE("registers keep their values as on Linux") { compare("registers"); }
TEST_CASE("options of sockets behave as on Linux") { compare("options"); }
TEST_CASE("locks of files behave as on Linux") { compare("locks"); }
TEST_CASE("names are found as on Linux") { compare("names"); }
TEST_CASE("processes start others as on Linux") { compare("processes"); }

}  // namespace
}  // namespace piccolo::posix
