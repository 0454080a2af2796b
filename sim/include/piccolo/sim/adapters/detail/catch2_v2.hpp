#pragma once

// Part of catch2.hpp. The macros of Catch2 2 report to an interface, which a run replaces.

#include "piccolo/sim/adapters/detail/catch2_version.hpp"

#if PICCOLO_CATCH2_MAJOR == 2
#ifndef TWOBLUECUBES_SINGLE_INCLUDE_CATCH_HPP_INCLUDED
#include <catch2/catch.hpp>
#endif
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_catch2 {

[[noreturn]] inline void abort_without_test_case() {
  std::cerr << "a function node runs no test case, so it cannot have a SECTION or GENERATE\n";
  std::abort();
}

class Diversion final : public Catch::IResultCapture {
 public:
  using Info = Catch::AssertionInfo;
  using Outcome = Catch::ResultWas::OfType;
  using Reaction = Catch::AssertionReaction;

  explicit Diversion(Sink& sink) : sink_(sink) {
    Catch::getCurrentMutableContext().setResultCapture(this);
  }
  ~Diversion() override { Catch::getCurrentMutableContext().setResultCapture(outer_); }
  Diversion(const Diversion&) = delete;
  Diversion& operator=(const Diversion&) = delete;

  void handleExpr(const Info& info, const Catch::ITransientExpression& expression,
                  Reaction& reaction) override {
    has_passed_ = expression.getResult() != Catch::isFalseTest(info.resultDisposition);
    if (has_passed_) return;
    std::ostringstream values;
    expression.streamReconstructedExpression(values);
    fail(info, values.str(), reaction);
  }
  void handleMessage(const Info& info, Outcome outcome, const Catch::StringRef& message,
                     Reaction& reaction) override {
    has_passed_ = Catch::isOk(outcome);
    if (!has_passed_) fail(info, std::string(message), reaction);
  }
  void handleNonExpr(const Info& info, Outcome outcome, Reaction& reaction) override {
    handleMessage(info, outcome, {}, reaction);
  }
  void handleUnexpectedExceptionNotThrown(const Info& info, Reaction& reaction) override {
    fail(info, "nothing was thrown", reaction);
  }
  void handleUnexpectedInflightException(const Info& info, const std::string& what,
                                         Reaction& reaction) override {
    fail(info, "unexpected exception: " + what, reaction);
  }
  void handleIncomplete(const Info& info) override {
    Reaction ignored;
    fail(info, "unexpected exception", ignored);
  }
  bool lastAssertionPassed() override { return has_passed_; }
  void assertionPassed() override { has_passed_ = true; }
  void pushScopedMessage(const Catch::MessageInfo& info) override { messages_.push_back(info); }
  void popScopedMessage(const Catch::MessageInfo& info) override { std::erase(messages_, info); }
  // It would outlive the run, and describe an assertion of the test.
  void emplaceUnscopedMessage(const Catch::MessageBuilder&) override {}

  // The rest is passed on.
  bool sectionStarted(const Catch::SectionInfo& info, Catch::Counts& counts) override {
    return outer().sectionStarted(info, counts);
  }
  void sectionEnded(const Catch::SectionEndInfo& end) override { outer().sectionEnded(end); }
  void sectionEndedEarly(const Catch::SectionEndInfo& end) override {
    outer().sectionEndedEarly(end);
  }
  Catch::IGeneratorTracker& acquireGeneratorTracker(Catch::StringRef name,
                                                    const Catch::SourceLineInfo& at) override {
    return outer().acquireGeneratorTracker(name, at);
  }
  void handleFatalErrorCondition(Catch::StringRef message) override {
    outer().handleFatalErrorCondition(message);
  }
  std::string getCurrentTestName() const override { return outer().getCurrentTestName(); }
  const Catch::AssertionResult* getLastResult() const override { return outer().getLastResult(); }
  void exceptionEarlyReported() override { outer().exceptionEarlyReported(); }
#ifdef CATCH_CONFIG_ENABLE_BENCHMARKING
  void benchmarkPreparing(const std::string& name) override { outer().benchmarkPreparing(name); }
  void benchmarkStarting(const Catch::BenchmarkInfo& info) override {
    outer().benchmarkStarting(info);
  }
  void benchmarkEnded(const Catch::BenchmarkStats<>& end) override { outer().benchmarkEnded(end); }
  void benchmarkFailed(const std::string& error) override { outer().benchmarkFailed(error); }
#endif

 private:
  Catch::IResultCapture& outer() const {
    if (outer_ == nullptr) abort_without_test_case();
    return *outer_;
  }

  void fail(const Info& info, const std::string& what, Reaction& reaction) {
    has_passed_ = false;
    if (Catch::shouldSuppressFailure(info.resultDisposition)) return;
    reaction.shouldThrow = !Catch::shouldContinueOnFailure(info.resultDisposition);
    std::ostringstream text;
    text << info.macroName << '(' << info.capturedExpression << (what.empty() ? ")" : "): ")
         << what;
    for (const Catch::MessageInfo& each : messages_) text << '\n' << each.message;
    sink_.fail(info.lineInfo.file, info.lineInfo.line, text.str());
  }

  Sink& sink_;
  Catch::IResultCapture* outer_ = Catch::getCurrentContext().getResultCapture();
  std::vector<Catch::MessageInfo> messages_;
  bool has_passed_ = false;
};

// Some macros ask for the configuration. Catch2's own class is only declared next to its `main`.
class DefaultConfig final : public Catch::IConfig {
 public:
  bool allowThrows() const override { return true; }
  std::ostream& stream() const override { return std::cout; }
  std::string name() const override { return {}; }
  bool includeSuccessfulResults() const override { return false; }
  bool shouldDebugBreak() const override { return false; }
  bool warnAboutMissingAssertions() const override { return false; }
  bool warnAboutNoTests() const override { return false; }
  int abortAfter() const override { return -1; }
  bool showInvisibles() const override { return false; }
  Catch::ShowDurations::OrNot showDurations() const override { return {}; }
  double minDuration() const override { return -1; }  // NOLINT(det-float): of the interface
  const Catch::TestSpec& testSpec() const override { abort_without_test_case(); }
  bool hasTestFilters() const override { return false; }
  const std::vector<std::string>& getTestsOrTags() const override { return none_; }
  Catch::RunTests::InWhatOrder runOrder() const override { return {}; }
  unsigned rngSeed() const override { return 0; }
  Catch::UseColour::YesOrNo useColour() const override { return {}; }
  const std::vector<std::string>& getSectionsToRun() const override { return none_; }
  Catch::Verbosity verbosity() const override { return Catch::Verbosity::Normal; }
  bool benchmarkNoAnalysis() const override { return true; }
  int benchmarkSamples() const override { return 1; }
  // NOLINTNEXTLINE(det-float): of the interface
  double benchmarkConfidenceInterval() const override { return 0; }
  unsigned benchmarkResamples() const override { return 0; }
  std::chrono::milliseconds benchmarkWarmupTime() const override { return {}; }

 private:
  std::vector<std::string> none_;
};

inline void watch_process(Sink& sink) {
  Catch::getCurrentMutableContext().setConfig(std::make_shared<DefaultConfig>());
  [[maybe_unused]] static const auto* const diversion = new Diversion(sink);
}

}  // namespace piccolo::detail::adapters::for_catch2
#endif
