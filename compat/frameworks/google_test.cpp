// GoogleTest and gMock. `ScopedFakeTestPartResultReporter` is their way to intercept failures.

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>

#include "piccolo/core/assert.hpp"
#include "run/frameworks/fallback.hpp"
#include "vtable_copy.hpp"

namespace piccolo::sim::google_test {

enum class Outcome : std::int32_t { success, failure, fatal_failure, skip };
enum class Threads : std::int32_t { current, all };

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

// The first members of a `ScopedFakeTestPartResultReporter`.
struct ReporterMembers {
  const void* vtable;
  Threads threads;
  void* replaced;  // the reporter that it has replaced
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

// The type of the function only has the same layout.
__attribute__((no_sanitize("undefined"))) void pass_on(void* reporter,
                                                       const TestPartResult& result) {
  constexpr std::size_t destructors = 2;
  std::bit_cast<decltype(&report)>(VtableCopy::of(reporter)[destructors])(reporter, result);
}

class Reporter {
 public:
  Reporter(adapters::Sink& sink, Threads threads)
      : table_(constructed(threads), reinterpret_cast<const void*>(&report)), sink_(&sink) {
    table_.replace(&report, threads == Threads::all ? &report_and_pass_on : &report_to_sink);
    table_.install(object_.data());
  }
  ~Reporter() { destroy_reporter(object_.data()); }
  Reporter(const Reporter&) = delete;
  Reporter& operator=(const Reporter&) = delete;

 private:
  // `self` is `object_`, the first member.
  static void report_to_sink(void* self, const TestPartResult& result) {
    adapters::Sink& sink = *static_cast<Reporter*>(self)->sink_;
    if (result.type == Outcome::success) return;
    if (result.type == Outcome::skip) return sink.skip(result.summary);
    sink.fail(result.file, static_cast<std::size_t>(std::max(result.line, 0)), result.summary);
  }

  // A function node can run tests itself, and GoogleTest must then know which of them are skipped.
  static void report_and_pass_on(void* self, const TestPartResult& result) {
    report_to_sink(self, result);
    ReporterMembers members{};
    std::memcpy(&members, self, sizeof members);
    pass_on(members.replaced, result);
  }

  const void* constructed(Threads threads) {
    construct_reporter(object_.data(), threads, nullptr);
    return object_.data();
  }

  alignas(std::max_align_t) std::array<std::byte, 128> object_{};
  VtableCopy table_;
  adapters::Sink* sink_;
};

void fail_test(const std::string& text) {
  if (&add_result != nullptr) return add_result(Outcome::failure, text);
  assertion_failed(__FILE__, __LINE__, text.c_str());  // a shared library may not export it
}

void skip_test(const std::string& reason) {
  if (&add_result != nullptr) return add_result(Outcome::skip, reason);
  fail_test("GTEST_SKIP in a simulation needs <piccolo/sim/adapters/gtest.hpp>");
}

std::string test_name() {
  const TestInfo* const info = &current_test == nullptr ? nullptr : current_test(unit_test());
  return info == nullptr ? "" : info->suite + "." + info->name;
}

std::shared_ptr<void> divert(adapters::Sink& sink) {
  return std::make_shared<Reporter>(sink, Threads::current);
}

void watch_process(adapters::Sink& sink) {
  if (&construct_reporter == nullptr) return;
  [[maybe_unused]] static const auto* const reporter = new Reporter(sink, Threads::all);
}

}  // namespace

constinit const adapters::Adapter fallback{
    .is_active = [] { return &construct_reporter != nullptr; },
    .divert = &divert,
    .test_name = &test_name,
    .fail = &fail_test,
    .skip = &skip_test,
    .repetitions = [] { return &repeat_flag == nullptr ? 1 : repeat_flag; },
    .watch_process = &watch_process};

bool prepare_fallback() { return &unit_test == nullptr || fallback.is_active(); }

}  // namespace piccolo::sim::google_test
