// The main function of the test programs. It reports skipped test cases to ctest, and fails those
// in which no assertion ran.

// Catch2 2 is only a header: this compiles its implementation.
#define CATCH_CONFIG_RUNNER
#include <atomic>
#include <iostream>
#include <new>  // for Catch2 2
#include <string>

#include "catch.hpp"

namespace piccolo::test {
namespace {

#if __has_include(<catch2/catch_all.hpp>)
using ListenerBase = Catch::EventListenerBase;
#else
using ListenerBase = Catch::TestEventListenerBase;
#endif

// SKIP_RETURN_CODE in CMakeLists.txt. Catch2 3 uses the same.
constexpr int all_skipped = 4;

std::atomic<bool> case_was_skipped = false;
unsigned skipped_cases = 0;
unsigned tested_cases = 0;
unsigned cases_without_assertion = 0;

class CaseCounter : public ListenerBase {
 public:
  using ListenerBase::ListenerBase;

  void testCaseStarting(const Catch::TestCaseInfo& info) override { name_ = info.name; }

  // Catch2's own `--warn NoAssertions` would also fail skipped cases.
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    const bool skipped = case_was_skipped.exchange(false);
    ++(skipped ? skipped_cases : tested_cases);
    if (skipped || stats.totals.assertions.total() > 0) return;
    ++cases_without_assertion;
    std::cout << "FAILED: no assertion ran in `" << name_ << "`" << std::endl;
  }

 private:
  std::string name_;
};
CATCH_REGISTER_LISTENER(CaseCounter)

int run(int argc, char** argv) {
  const int result = Catch::Session().run(argc, argv);
  // Not the result itself: Catch2 2 returns the number of failed assertions, which may be 4.
  if (result != 0 || cases_without_assertion > 0) return 1;
  return skipped_cases > 0 && tested_cases == 0 ? all_skipped : 0;
}

}  // namespace

void skip(std::string_view reason) {
  case_was_skipped = true;
  std::cout << "skipped: " << reason << std::endl;
}

}  // namespace piccolo::test

int main(int argc, char** argv) { return piccolo::test::run(argc, argv); }
