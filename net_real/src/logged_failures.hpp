#pragma once

// An exception only ends the task that threw it. Each different one is logged, once a minute.

#include <cstdint>
#include <exception>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/failure_handler.hpp"
#include "piccolo/core/logger.hpp"

namespace piccolo::real {

class LoggedFailures final : public FailureHandler {
 public:
  LoggedFailures(Logger& log, const Clock& clock) noexcept : log_(log), clock_(clock) {}

  void failed(const std::exception_ptr& exception) noexcept override {
    failed_in(exception, "A task", {});
  }
  void failed_in(const std::exception_ptr& exception, std::string_view task,
                 std::string_view client) noexcept override;

 private:
  bool is_new(const std::string& origin, std::string_view text);

  Logger& log_;
  const Clock& clock_;
  std::uint64_t count_ = 0;
  // The hashes of the texts in this minute, for each kind of task and type of exception.
  std::map<std::string, std::set<std::size_t>> logged_;
  TimePoint minute_end_;
};

}  // namespace piccolo::real
