// GoogleTest and gMock. `ScopedFakeTestPartResultReporter` is their way to intercept failures.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "piccolo/core/assert.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/frameworks/test_framework.hpp"
#include "run/frameworks/vtable_copy.hpp"

namespace piccolo::sim::google_test {

enum class Outcome : std::int32_t { success, failure };
enum class Threads : std::int32_t { current };

struct TestPartResult {
  Outcome type;
  std::string file;
  int line;
  std::string summary;
  std::string message;
};

// Its first members.
struct TestInfo {
  std::string suite;
  std::string name;
};

[[gnu::weak]] void* unit_test() asm("_ZN7testing8UnitTest11GetInstanceEv");
[[gnu::weak]] const TestInfo* current_test(const void* unit_test) asm(
    "_ZNK7testing8UnitTest17current_test_infoEv");
[[gnu::weak]] void add_result(Outcome type, const std::string& message) asm(
    "_ZN7testing8internal30ReportFailureInUnknownLocationENS_14TestPartResult4TypeERKNSt7__"
    "cxx1112basic_stringIcSt11char_traitsIcESaIcEEE");
[[gnu::weak]] void construct_reporter(void* self, Threads threads, void* results) asm(
    "_ZN7testing32ScopedFakeTestPartResultReporterC1ENS0_13InterceptModeEPNS_"
    "19TestPartResultArrayE");
[[gnu::weak]] void destroy_reporter(void* self) asm(
    "_ZN7testing32ScopedFakeTestPartResultReporterD1Ev");
[[gnu::weak]] void report(void* self, const TestPartResult& result) asm(
    "_ZN7testing32ScopedFakeTestPartResultReporter20ReportTestPartResultERKNS_14TestPartResultE");
[[gnu::weak]] extern const std::int32_t repeat_flag asm("_ZN7testing18FLAGS_gtest_repeatE");

namespace {

void report_to_trap(void* /*self*/, const TestPartResult& result) {
  if (result.type == Outcome::success) return;
  AssertionTrap::current()->receive(
      {result.file, static_cast<std::size_t>(std::max(result.line, 0)), result.summary});
}

class Reporter {
 public:
  Reporter() : table_(constructed()) {
    table_.replace(&report, &report_to_trap);
    table_.install(object_.data());
  }
  ~Reporter() { destroy_reporter(object_.data()); }
  Reporter(const Reporter&) = delete;
  Reporter& operator=(const Reporter&) = delete;

 private:
  const void* constructed() {
    construct_reporter(object_.data(), Threads::current, nullptr);
    return object_.data();
  }

  alignas(std::max_align_t) std::array<std::byte, 128> object_{};
  VtableCopy table_;
};

void fail_test(const std::string& text) {
  if (&add_result != nullptr) return add_result(Outcome::failure, text);
  assertion_failed(__FILE__, __LINE__, text.c_str());  // a shared library may not export it
}

// In a filter, `:` and `-` separate patterns, and `?` is any character.
std::string pattern_of(std::string name) {
  std::ranges::replace_if(name, [](char each) { return each == ':' || each == '-'; }, '?');
  return name;
}

}  // namespace
}  // namespace piccolo::sim::google_test

namespace piccolo::sim {

std::shared_ptr<void> divert_google_test() {
  if (&google_test::construct_reporter == nullptr) return nullptr;
  return std::make_shared<google_test::Reporter>();
}

std::unique_ptr<RunningTest> running_google_test() {
  if (&google_test::current_test == nullptr) return nullptr;
  const auto* const info = google_test::current_test(google_test::unit_test());
  if (info == nullptr) return nullptr;
  auto test = std::make_unique<RunningTest>();
  test->name = info->suite + "." + info->name;
  test->filter = {"--gtest_filter=" + google_test::pattern_of(test->name)};
  if (test->name.contains("DISABLED_"))
    test->filter.emplace_back("--gtest_also_run_disabled_tests");
  // The calls of `check` are counted through all repetitions.
  if (&google_test::repeat_flag != nullptr && google_test::repeat_flag != 1)
    test->filter.push_back("--gtest_repeat=" + std::to_string(google_test::repeat_flag));
  test->fail = &google_test::fail_test;
  return test;
}

}  // namespace piccolo::sim
