// Piccolo's tests of the real environment (Asio, files, threads) also pass on the simulated kernel.

#include <string_view>

#include "catch.hpp"
#include "running.hpp"

namespace piccolo::posix {
namespace {

// `except`: the names of cases that need more than the simulated kernel has.
void passes(const std::string& suite, const std::string& cases,
            std::initializer_list<std::string_view> except) {
  std::string chosen = cases;
  for (const std::string_view each : except) chosen.append("~\"").append(each).append("\"");
  const Ended ended = run(suite, {chosen, "--filenames-as-tags"});
  INFO(ended.output);
  CHECK(ended.failure == "");
  CHECK(ended.output.contains("All tests passed"));
  CHECK(!ended.output.contains("skipped: "));
}

TEST_CASE("the conformance suite passes on the simulated kernel") {
  passes(PICCOLO_CONFORMANCE_TESTS, "\"real: *\"", {});
}

TEST_CASE("the tests of net_real pass on the simulated kernel") {
  passes(PICCOLO_REAL_TESTS, "", {});
}

TEST_CASE("the tests of real storage pass on the simulated kernel") {
  passes(PICCOLO_STORAGE_TESTS, "[#real_storage_test]",
         {
             // namespaces
             "a full disk is no_space_on_device",
             "a directory on a read-only file system is refused",
         });
}

}  // namespace
}  // namespace piccolo::posix
