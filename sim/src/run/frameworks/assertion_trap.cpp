#include "run/frameworks/assertion_trap.hpp"

#include <fmt/format.h>

#include <array>
#include <atomic>
#include <cstdio>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/shared_value.hpp"
#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {
namespace {

struct SkipRequest {
  std::atomic<bool> is_made = false;
  std::array<char, 1024> reason{};
};

// Exists as long as the outermost `TrapScope`.
struct TrapState {
  std::optional<std::string_view> missing = missing_adapter();
  std::vector<const adapters::Adapter*> active = active_adapters();
  os::SharedValue<SkipRequest> skip;
};

thread_local unsigned trap_scopes = 0;
thread_local unsigned command_scopes = 0;
thread_local unsigned check_scopes = 0;
thread_local std::optional<TrapState> trap_state;

void warn_of_missing_adapter(std::string_view framework) {
  const std::string text = fmt::format(
      "warning: seeds run without worker processes, and a failed assertion fails the test but not "
      "its seed; add `#include <piccolo/sim/adapters/{}.hpp>` to one source file, which "
      "assertions in function nodes need in order to work at all\n",
      framework);
  static_cast<void>(std::fputs(text.c_str(), stderr));
}

std::string shortened(std::string message) {
  constexpr std::size_t bytes_max = 8192;
  if (message.size() > bytes_max) message.replace(bytes_max, std::string::npos, "...");
  message.erase(message.find_last_not_of(" \n") + 1);
  return message;
}

// The trap in the process of a function node, which shares no memory with its run.
class FunctionTrap final : public adapters::Sink {
 public:
  explicit FunctionTrap(void (*end_run)(const char*, const char*)) noexcept : end_run_(end_run) {}

  void fail(std::string file, std::size_t line, std::string message) override {
    const FailedAssertion failed{std::move(file), line, shortened(std::move(message))};
    end_run_(failed.text().c_str(), failed.cause().c_str());
  }
  void skip(std::string_view /*reason*/) override {}

 private:
  void (*end_run_)(const char* text, const char* cause);
};

}  // namespace

std::string FailedAssertion::text() const {
  return file.empty() ? message : fmt::format("{}:{}: {}", file, line, message);
}

std::string FailedAssertion::cause() const {
  if (file.empty()) return signature({"gmock", message});
  return one_line(fmt::format("{}:{}", file.substr(file.rfind('/') + 1), line));
}

TrapScope::TrapScope(Of purpose) : purpose_(purpose) {
  if (trap_scopes == 0) {
    trap_state.emplace();
    if (trap_state->missing) warn_of_missing_adapter(*trap_state->missing);
  }
  ++trap_scopes;
  command_scopes += purpose != Of::function ? 1 : 0;
  check_scopes += purpose == Of::check ? 1 : 0;
  traps_all_ = !trap_state->missing;
}

TrapScope::~TrapScope() {
  command_scopes -= purpose_ != Of::function ? 1 : 0;
  check_scopes -= purpose_ == Of::check ? 1 : 0;
  if (--trap_scopes > 0) return;
  for (const adapters::Adapter* const adapter : trap_state->active) {
    if (is_skipped() && adapter->skip != nullptr) adapter->skip(trap_state->skip->reason.data());
  }
  trap_state.reset();
}

bool TrapScope::is_in_command() noexcept { return command_scopes > 0; }

bool TrapScope::is_in_check() noexcept { return check_scopes > 0; }

bool TrapScope::is_skipped() noexcept { return trap_state && trap_state->skip->is_made; }

AssertionTrap::AssertionTrap() {
  if (trap_scopes == 0) return;
  for (const adapters::Adapter* const adapter : trap_state->active)
    diversions_.push_back(adapter->divert(*this));
}

AssertionTrap::~AssertionTrap() = default;

void AssertionTrap::fail(std::string file, std::size_t line, std::string message) {
  if (*first) return;
  *first = FailedAssertion{std::move(file), line, shortened(std::move(message))};
  if (on_first) on_first();
}

void AssertionTrap::skip(std::string_view reason) {
  if (!may_skip_test) return;
  SkipRequest& request = *trap_state->skip;
  if (!request.is_made.exchange(true))
    reason.copy(request.reason.data(), request.reason.size() - 1);
}

bool is_assertion(const Violation& violation) noexcept {
  return violation.failure.origin == piccolo::detail::Failure::Origin::assertion;
}

void fail_test_for(const RunResult& run) {
  if (!run.violation || !is_assertion(*run.violation) || TrapScope::is_in_check()) return;
  if (const auto test = running_test()) {
    test->adapter->fail(printable_lines(fmt::format("seed {} failed `assertion` at {} s: {}",
                                                    run.seed, format_seconds(run.violation->at),
                                                    run.violation->full_text())));
  }
}

}  // namespace piccolo::sim

// `posix` calls this in the process of a function node. Its reference is weak, so the definition
// must be in a file that each simulation links.
extern "C" void piccolo_watch_assertions(void (*end_run)(const char* text, const char* cause));

extern "C" void piccolo_watch_assertions(void (*end_run)(const char* text, const char* cause)) {
  // It is never destroyed, because destructors of static objects can have assertions too.
  static auto* const trap = new piccolo::sim::FunctionTrap(end_run);
  piccolo::sim::watch_process(*trap);
}
