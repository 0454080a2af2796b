#include "run/frameworks/assertion_trap.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {
namespace {

thread_local unsigned trap_scopes = 0;
thread_local unsigned check_scopes = 0;
thread_local AssertionTrap* newest_trap = nullptr;

}  // namespace

std::string FailedAssertion::text() const {
  return file.empty() ? message : fmt::format("{}:{}: {}", file, line, message);
}

std::string FailedAssertion::cause() const {
  if (file.empty()) return signature({"gmock", message});
  return one_line(fmt::format("{}:{}", file.substr(file.rfind('/') + 1), line));
}

TrapScope::TrapScope(bool is_check) : is_check_(is_check) {
  ++trap_scopes;
  check_scopes += is_check ? 1 : 0;
  traps_all_ = divert_catch2();
  if (traps_all_ || trap_scopes > 1) return;
  static_cast<void>(
      std::fputs("warning: with this version of Catch2, seeds run without worker processes, and a "
                 "failed assertion does not name its seed; Catch2 2.13 and 3.7 are supported\n",
                 stderr));
}

TrapScope::~TrapScope() {
  --trap_scopes;
  check_scopes -= is_check_ ? 1 : 0;
}

bool TrapScope::is_in_check() noexcept { return check_scopes > 0; }

AssertionTrap::AssertionTrap() : outer_(newest_trap) {
  if (trap_scopes == 0) return;
  google_test_ = divert_google_test();
  newest_trap = this;
}

AssertionTrap::~AssertionTrap() { newest_trap = outer_; }

AssertionTrap* AssertionTrap::current() noexcept { return newest_trap; }

void AssertionTrap::receive(FailedAssertion failed) {
  if (*first) return;
  constexpr std::size_t bytes_max = 8192;
  std::string& message = failed.message;
  if (message.size() > bytes_max) message.replace(bytes_max, std::string::npos, "...");
  message.erase(message.find_last_not_of(" \n") + 1);
  *first = std::move(failed);
  if (on_first) on_first();
}

bool is_assertion(const Violation& violation) noexcept {
  return violation.invariant == assertion_invariant && !violation.cause.empty() &&
         violation.cause != assertion_invariant;
}

void fail_test_for(const RunResult& run) {
  if (!run.violation || !is_assertion(*run.violation) || TrapScope::is_in_check()) return;
  if (const auto test = running_test()) {
    test->fail(
        printable_lines(fmt::format("seed {} failed `assertion` at {} s: {}", run.seed,
                                    format_seconds(run.violation->at), run.violation->detail)));
  }
}

}  // namespace piccolo::sim
