#pragma once

// Part of catch2.hpp. The macros of Catch2 3 call its `RunContext` directly. A listener cannot keep
// a failure from the reporter, which each worker process would then write to the test's report. So
// a run replaces the reporter, and restores the counters. A function node gets a context of its
// own, with a test case that never runs. All three are private members: if a version of Catch2
// changes them, this file does not compile.

#include "piccolo/sim/adapters/detail/catch2_version.hpp"

#if PICCOLO_CATCH2_MAJOR == 3
#ifndef CATCH_AMALGAMATED_HPP_INCLUDED
#include <catch2/catch_config.hpp>
#include <catch2/catch_test_case_info.hpp>
#include <catch2/catch_test_macros.hpp>
#include <catch2/internal/catch_context.hpp>
#include <catch2/internal/catch_run_context.hpp>
#include <catch2/reporters/catch_reporter_event_listener.hpp>
#endif
#include <sstream>
#include <string>
#include <utility>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::detail::adapters::for_catch2 {

#ifdef CATCH_THREAD_SUPPORT_HPP_INCLUDED
using Counters = Catch::Detail::AtomicCounts;
#else
using Counters = Catch::Totals;
#endif

inline Catch::IEventListenerPtr& reporter_of(Catch::RunContext& context);
inline Counters& counters_of(Catch::RunContext& context);
inline const Catch::TestCaseHandle*& test_of(Catch::RunContext& context);

// The arguments of an explicit instantiation may name private members.
template <auto Reporter, auto Totals, auto Test>
struct Access {
  friend Catch::IEventListenerPtr& reporter_of(Catch::RunContext& context) {
    return context.*Reporter;
  }
  friend Counters& counters_of(Catch::RunContext& context) { return context.*Totals; }
  friend const Catch::TestCaseHandle*& test_of(Catch::RunContext& context) { return context.*Test; }
};

#ifdef CATCH_THREAD_SUPPORT_HPP_INCLUDED
template struct Access<&Catch::RunContext::m_reporter, &Catch::RunContext::m_atomicAssertionCount,
                       &Catch::RunContext::m_activeTestCase>;

inline Catch::Counts exchange_counts(Catch::RunContext& context, const Catch::Counts& counts) {
  Counters& own = counters_of(context);
  const Catch::Counts before{own.passed, own.failed, own.failedButOk, own.skipped};
  own.passed = counts.passed;
  own.failed = counts.failed;
  own.failedButOk = counts.failedButOk;
  own.skipped = counts.skipped;
  return before;
}
#else
template struct Access<&Catch::RunContext::m_reporter, &Catch::RunContext::m_totals,
                       &Catch::RunContext::m_activeTestCase>;

inline Catch::Counts exchange_counts(Catch::RunContext& context, const Catch::Counts& counts) {
  return std::exchange(counters_of(context).assertions, counts);
}
#endif

class Reporter final : public Catch::EventListenerBase {
 public:
  explicit Reporter(Sink& sink)
      : EventListenerBase(Catch::getCurrentContext().getConfig()), sink_(sink) {}

  void assertionEnded(const Catch::AssertionStats& stats) override {
    const Catch::AssertionResult& result = stats.assertionResult;
    // SKIP throws, so the run cannot continue.
    if (result.isOk() && result.getTestMacroName() != "SKIP") return;
    std::ostringstream text;
    text << result.getTestMacroName() << '(' << expression_of(result) << "): " << cause_of(result);
    for (const Catch::MessageInfo& each : stats.infoMessages) {
      if (each.type == Catch::ResultWas::Info) text << '\n' << each.message;
    }
    sink_.fail(result.getSourceInfo().file, result.getSourceInfo().line, text.str());
  }

 private:
  static Catch::StringRef expression_of(const Catch::AssertionResult& result) {
    return result.m_info.capturedExpression;
  }
  static std::string cause_of(const Catch::AssertionResult& result) {
    const Catch::ResultWas::OfType type = result.getResultType();
    if (type == Catch::ResultWas::ExpressionFailed) return result.getExpandedExpression();
    if (type == Catch::ResultWas::DidntThrowException) return "nothing was thrown";
    return (type == Catch::ResultWas::ThrewException ? "unexpected exception: " : "") +
           std::string(result.getMessage());
  }

  Sink& sink_;
};

class Diversion {
 public:
  explicit Diversion(Sink& sink)
      : reporter_(
            std::exchange(reporter_of(context_), Catch::Detail::make_unique<Reporter>(sink))) {}
  ~Diversion() {
    reporter_of(context_) = std::move(reporter_);
    exchange_counts(context_, counts_);
  }
  Diversion(const Diversion&) = delete;
  Diversion& operator=(const Diversion&) = delete;

 private:
  Catch::RunContext& context_ = static_cast<Catch::RunContext&>(Catch::getResultCapture());
  Catch::IEventListenerPtr reporter_;
  Catch::Counts counts_ = exchange_counts(context_, {});
};

inline void watch_process(Sink& sink) {
  static const auto* const config = new Catch::Config(Catch::ConfigData());
  Catch::getCurrentMutableContext().setConfig(config);
  static auto* const context =
      new Catch::RunContext(config, Catch::Detail::make_unique<Reporter>(sink));
  test_of(*context) = new Catch::TestCaseHandle(
      new Catch::TestCaseInfo({}, {"function"}, {__FILE__, __LINE__}), nullptr);
}

}  // namespace piccolo::detail::adapters::for_catch2
#endif
