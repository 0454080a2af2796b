#pragma once

// Part of catch2.hpp. The macros of Catch2 2 report to an interface, which a run replaces.

#include "piccolo/sim/adapters/detail/catch2_version.hpp"

#if PICCOLO_CATCH2_MAJOR == 2
#ifndef TWOBLUECUBES_SINGLE_INCLUDE_CATCH_HPP_INCLUDED
#include <catch2/catch.hpp>
#endif
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_catch2 {

class Diversion final : public Catch::IResultCapture {
 public:
  using Info = Catch::AssertionInfo;
  using Outcome = Catch::ResultWas::OfType;
  using Reaction = Catch::AssertionReaction;

  explicit Diversion(Sink& sink) : sink_(sink) {
    Catch::getCurrentMutableContext().setResultCapture(this);
  }
  ~Diversion() override { Catch::getCurrentMutableContext().setResultCapture(&outer_); }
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
    return outer_.sectionStarted(info, counts);
  }
  void sectionEnded(const Catch::SectionEndInfo& end) override { outer_.sectionEnded(end); }
  void sectionEndedEarly(const Catch::SectionEndInfo& end) override {
    outer_.sectionEndedEarly(end);
  }
  Catch::IGeneratorTracker& acquireGeneratorTracker(Catch::StringRef name,
                                                    const Catch::SourceLineInfo& at) override {
    return outer_.acquireGeneratorTracker(name, at);
  }
  void handleFatalErrorCondition(Catch::StringRef message) override {
    outer_.handleFatalErrorCondition(message);
  }
  std::string getCurrentTestName() const override { return outer_.getCurrentTestName(); }
  const Catch::AssertionResult* getLastResult() const override { return outer_.getLastResult(); }
  void exceptionEarlyReported() override { outer_.exceptionEarlyReported(); }
#ifdef CATCH_CONFIG_ENABLE_BENCHMARKING
  void benchmarkPreparing(const std::string& name) override { outer_.benchmarkPreparing(name); }
  void benchmarkStarting(const Catch::BenchmarkInfo& info) override {
    outer_.benchmarkStarting(info);
  }
  void benchmarkEnded(const Catch::BenchmarkStats<>& end) override { outer_.benchmarkEnded(end); }
  void benchmarkFailed(const std::string& error) override { outer_.benchmarkFailed(error); }
#endif

 private:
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
  Catch::IResultCapture& outer_ = Catch::getResultCapture();
  std::vector<Catch::MessageInfo> messages_;
  bool has_passed_ = false;
};

}  // namespace piccolo::detail::adapters::for_catch2
#endif
