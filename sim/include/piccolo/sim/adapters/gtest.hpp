#pragma once

// Include this in one source file of a GoogleTest program. A failed assertion or gMock expectation
// in a simulation then fails its seed. GTEST_SKIP there skips the test, unless a seed fails.

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_gtest {

class Reporter final : public testing::ScopedFakeTestPartResultReporter {
 public:
  explicit Reporter(Sink& sink) : ScopedFakeTestPartResultReporter(nullptr), sink_(sink) {}

  void ReportTestPartResult(const testing::TestPartResult& result) override {
    if (result.skipped()) sink_.skip(result.summary());
    if (!result.failed()) return;
    sink_.fail(result.file_name() == nullptr ? "" : result.file_name(),
               static_cast<std::size_t>(std::max(result.line_number(), 0)), result.summary());
  }

 private:
  Sink& sink_;
};

inline std::string test_name() {
  const testing::TestInfo* const test = testing::UnitTest::GetInstance()->current_test_info();
  return test == nullptr ? "" : std::string(test->test_suite_name()) + "." + test->name();
}

inline std::shared_ptr<void> divert(Sink& sink) { return std::make_shared<Reporter>(sink); }

inline constexpr Adapter adapter{
    .is_active = [] { return true; },  // also in a plain `main`, for mocks
    .divert = &divert,
    .test_name = &test_name,
    .fail = [](const std::string& text) { ADD_FAILURE() << text; },
    .skip = [](const std::string& reason) { GTEST_SKIP() << reason; },
    .repetitions = []() -> int { return GTEST_FLAG_GET(repeat); }};

inline const bool is_installed = install(Framework::google_test, adapter);

}  // namespace piccolo::detail::adapters::for_gtest
