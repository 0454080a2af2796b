#pragma once

// Each node has one logger. The environment adds its own time and the node's name to each line.
// Lines below the level are not formatted.

#include <fmt/core.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "piccolo/core/detail/printable.hpp"

namespace piccolo {

enum class LogLevel : std::uint8_t { trace, debug, info, warn, error, off };

std::string_view log_level_name(LogLevel level) noexcept;
std::optional<LogLevel> parse_log_level(std::string_view name) noexcept;

// Writes a node's log lines, formatted as by `fmt::format`.
// If fmt has no formatter for them, an error code is written as its name, and an enum as its
// number.
class Logger {
 public:
  bool enabled(LogLevel level) const noexcept { return level >= level_; }
  void set_level(LogLevel level) noexcept { level_ = level; }

  template <class... Args>
  void debug(detail::FormatString<Args...> format, Args&&... args) {
    log(LogLevel::debug, format, std::forward<Args>(args)...);
  }
  template <class... Args>
  void info(detail::FormatString<Args...> format, Args&&... args) {
    log(LogLevel::info, format, std::forward<Args>(args)...);
  }
  template <class... Args>
  void warn(detail::FormatString<Args...> format, Args&&... args) {
    log(LogLevel::warn, format, std::forward<Args>(args)...);
  }
  template <class... Args>
  void error(detail::FormatString<Args...> format, Args&&... args) {
    log(LogLevel::error, format, std::forward<Args>(args)...);
  }

  template <class... Args>
  void log(LogLevel level, detail::FormatString<Args...> format, Args&&... args) {
#if FMT_VERSION >= 100000
    const fmt::string_view text = format.get();
#else
    const fmt::string_view text = format;
#endif
    if (enabled(level)) write_values(level, text, detail::Printable<Args>::of(args)...);
  }

 protected:
  explicit Logger(LogLevel level) noexcept : level_(level) {}
  ~Logger() = default;
  Logger(const Logger&) = default;
  Logger& operator=(const Logger&) = default;

  // One line, without a newline.
  virtual void write(LogLevel level, std::string_view text) = 0;

 private:
  template <class... Values>
  void write_values(LogLevel level, fmt::string_view format, Values&&... values) {
    format_and_write(level, format, fmt::make_format_args(values...));
  }
  void format_and_write(LogLevel level, fmt::string_view format, fmt::format_args args);
  LogLevel level_;
};

}  // namespace piccolo
