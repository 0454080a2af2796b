#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/tls/tls.hpp"
#include "talk.hpp"
#include "worlds.hpp"

// A case whose body is a coroutine with `Env& env`. It runs simulated and for real.
#define PICCOLO_BOTH_WORLDS(function, name)                                   \
  static piccolo::Task<void> function(piccolo::Env& env);                     \
  TEST_CASE("sim: " name) {                                                   \
    piccolo::conformance::run(piccolo::conformance::Backend::sim, function);  \
  }                                                                           \
  TEST_CASE("real: " name) {                                                  \
    piccolo::conformance::run(piccolo::conformance::Backend::real, function); \
  }                                                                           \
  static piccolo::Task<void> function([[maybe_unused]] piccolo::Env& env)
#define PICCOLO_BOTH_WORLDS_AT(number, name) \
  PICCOLO_BOTH_WORLDS(PICCOLO_CONFORMANCE_NAME(number), name)
#define BOTH_WORLDS(name) PICCOLO_BOTH_WORLDS_AT(__COUNTER__, name)

namespace piccolo::service_test {

using namespace std::chrono_literals;
using conformance::outcome;

// An `Env` whose log and exceptions can be read.
class Watched final : public Logger, public FailureHandler {
 public:
  explicit Watched(Env& of)
      : Logger(LogLevel::debug), env{of.executor, of.network, of.storage, of.clock,  of.random,
                                     *this,       of.probes,  this,       of.workers} {}

  Task<void> until_logged(std::string words);
  void failed(const std::exception_ptr&) noexcept override { ++exceptions; }
  void failed_in(const std::exception_ptr& exception, std::string_view task,
                 std::string_view /*client*/) noexcept override {
    failed(exception);
    failed_task = task;
  }

  Env env;
  std::string text;
  int exceptions = 0;
  std::string failed_task;

 private:
  void write(LogLevel level, std::string_view line) override;
  Changes written_;
};

// A flag that tasks can wait for.
struct Flag {
  void set() {
    is_set = true;
    changed.notify();
  }
  Task<Result<void>> wait();

  bool is_set = false;
  Changes changed;
};

ServeOptions serving_with(std::optional<Duration> grace, tls::Tls::Wrap wrap = nullptr);
Listener any_port(Env& env);
Task<void> cancel_and_join(Scope& scope);

class Authority {
 public:
  Authority();
  tls::Identity member(const std::string& host, WallTime until = WallTime::max()) const;
  tls::Identity client(const std::string& name) const;
  tls::Identity anonymous() const;

 private:
  std::string certificate_;
  std::string key_;
};

}  // namespace piccolo::service_test
