#pragma once

// Keeps the assertions that fail in a simulation from their test framework, which would lose them
// in a worker process, and does not know the seed.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/adapters/detail/adapter.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

inline constexpr std::string_view assertion_invariant = "assertion";

struct FailedAssertion {
  std::string file;  // empty if it is not known
  std::size_t line = 0;
  std::string message;

  std::string text() const;   // begins with the file and the line
  std::string cause() const;  // one line, without directories
};

// Enables the traps of this thread, and of the processes that it forks. Without it, as in a plain
// call of `run_world`, the framework gets its assertions as usual.
class TrapScope {
 public:
  // In a command, an exception from `build` fails its seed, and does not reach the caller. `check`
  // is a command whose caller decides whether the test fails.
  enum class Of : std::uint8_t { function, command, check };

  explicit TrapScope(Of purpose = Of::function);
  ~TrapScope();
  TrapScope(const TrapScope&) = delete;
  TrapScope& operator=(const TrapScope&) = delete;

  static bool is_in_command() noexcept;
  static bool is_in_check() noexcept;
  // Whether a run has asked to skip the test, which happens when the outermost scope ends.
  static bool is_skipped() noexcept;
  // If false, the framework must see the assertions itself, so runs must stay in this process.
  bool traps_all() const noexcept { return traps_all_; }

 private:
  Of purpose_;
  bool traps_all_;
};

// Receives the failed assertions of this thread while it exists. The newest trap counts.
class AssertionTrap final : private piccolo::detail::adapters::Sink {
 public:
  AssertionTrap();
  ~AssertionTrap() override;
  AssertionTrap(const AssertionTrap&) = delete;
  AssertionTrap& operator=(const AssertionTrap&) = delete;

  // The first failure. Shared, because mocks also fail while the owner of the trap is destroyed.
  const std::shared_ptr<std::optional<FailedAssertion>> first =
      std::make_shared<std::optional<FailedAssertion>>();
  std::function<void()> on_first;  // may be empty
  bool may_skip_test = true;       // not in a control run

 private:
  void fail(std::string file, std::size_t line, std::string message) override;
  void skip(std::string_view reason) override;

  std::vector<std::shared_ptr<void>> diversions_;
};

// False for an invariant that a world has given the same name.
bool is_assertion(const Violation& violation) noexcept;

// Fails the running test, if there is one and the run has failed an assertion, except in `check`.
void fail_test_for(const RunResult& run);

}  // namespace piccolo::sim
