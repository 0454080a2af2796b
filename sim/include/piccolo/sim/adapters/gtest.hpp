#pragma once

// Include this in one source file of a GoogleTest program. A failed assertion or gMock expectation
// in a simulation then fails its seed. GTEST_SKIP there skips the test, unless a seed fails or it
// is in a function node.

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_gtest {

inline void report_if_failed(const testing::TestPartResult& result, Sink& sink) {
  if (!result.failed()) return;
  sink.fail(result.file_name() == nullptr ? "" : result.file_name(),
            static_cast<std::size_t>(std::max(result.line_number(), 0)), result.summary());
}

class Reporter final : public testing::ScopedFakeTestPartResultReporter {
 public:
  explicit Reporter(Sink& sink) : ScopedFakeTestPartResultReporter(nullptr), sink_(sink) {}

  void ReportTestPartResult(const testing::TestPartResult& result) override {
    if (result.skipped()) sink_.skip(result.summary());
    report_if_failed(result, sink_);
  }

 private:
  Sink& sink_;
};

// Unlike `Reporter`, it sees all threads, and keeps no result from GoogleTest.
class Listener final : public testing::EmptyTestEventListener {
 public:
  explicit Listener(Sink& sink) : sink_(sink) {}

  void OnTestPartResult(const testing::TestPartResult& result) override {
    report_if_failed(result, sink_);
  }

 private:
  Sink& sink_;
};

inline void watch_process(Sink& sink) {
  testing::UnitTest::GetInstance()->listeners().Append(std::make_unique<Listener>(sink).release());
}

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
    .repetitions = []() -> int { return GTEST_FLAG_GET(repeat); },
    .watch_process = &watch_process};

inline const bool is_installed = install(Framework::google_test, adapter);

}  // namespace piccolo::detail::adapters::for_gtest
