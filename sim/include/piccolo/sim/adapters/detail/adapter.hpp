#pragma once

// The interface between the simulator and a test framework. Each header in piccolo/sim/adapters
// implements it, and is compiled against the user's version of that framework.

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace piccolo::detail::adapters {

enum class Framework : unsigned char { google_test, catch2, doctest, boost_test };
inline constexpr std::size_t framework_count = 4;

// A run of the simulator, as an adapter sees it.
class Sink {
 public:
  virtual ~Sink() = default;

  // `file` is empty if it is not known.
  virtual void fail(std::string file, std::size_t line, std::string message) = 0;
  // The run continues, and the test is marked as skipped after the campaign.
  virtual void skip(std::string_view reason) = 0;
};

// Except for `watch_process`, the other functions are only called while `is_active` returns true.
struct Adapter {
  // Whether the framework accepts assertions now.
  bool (*is_active)() = nullptr;
  // Until the result is destroyed, failed assertions go to `sink`. Calls can be nested.
  std::shared_ptr<void> (*divert)(Sink& sink) = nullptr;
  // Of the running test; empty if there is none.
  std::string (*test_name)() = nullptr;
  // Adds a failure to the running test, which continues.
  void (*fail)(const std::string& text) = nullptr;
  // Marks the running test as skipped. Null if the adapter never calls `Sink::skip`.
  void (*skip)(const std::string& reason) = nullptr;
  // How often the program runs each test. Null means once.
  int (*repetitions)() = nullptr;
  // For the process of a function node, whose static objects exist, but whose `main` never runs.
  // Makes the macros of the framework work for the rest of that process, and sends the failed
  // assertions of all its threads to `sink`. It runs no test or fixture of the user, and
  // leaves no signal handler behind. Null if it needs exceptions, and the adapter has none.
  void (*watch_process)(Sink& sink) = nullptr;
};

// By `Framework`; null if the program has not included that adapter.
[[gnu::visibility("default")]] inline std::array<const Adapter*, framework_count> installed{};

// Called before `main`. `adapter` has static storage.
inline bool install(Framework framework, const Adapter& adapter) noexcept {
  installed[static_cast<std::size_t>(framework)] = &adapter;
  return true;
}

}  // namespace piccolo::detail::adapters
