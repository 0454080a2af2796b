#include "panic_scanner.hpp"

#include <utility>

#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t scanned_bytes_max = 1000;

Panic panic_of(std::string_view message, bool needs_exit) {
  return {sim::cut_line(message, 200), needs_exit};
}

bool is_indented(std::string_view line) { return line.starts_with(' ') || line.starts_with('\t'); }

// "server.rb:3:in `main': boom (RuntimeError)"
bool is_of_ruby(std::string_view line) {
  return line.ends_with(')') && (line.contains(":in `") || line.contains(":in '"));
}

// "boom at server.pl line 3."
bool is_of_perl(std::string_view line) {
  return line.ends_with('.') && line.contains(" at ") &&
         line.substr(0, line.find_last_not_of("0123456789.") + 1).ends_with(" line ");
}

// Go, .NET, C++, C, PHP and PostgreSQL.
bool is_fatal_line(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ") ||
         line.starts_with("Unhandled exception.") || line.starts_with("terminate called ") ||
         (line.ends_with("' failed.") && line.contains("Assertion `")) ||
         line.contains("Fatal error:  Uncaught ") || line.contains("PANIC:  ");
}

}  // namespace

std::optional<Panic> PanicScanner::scan(std::string_view line) {
  line = line.substr(0, line.find_last_not_of(" \t\r") + 1).substr(0, scanned_bytes_max);
  if (line.empty()) return std::nullopt;
  const State state = std::exchange(state_, State::idle);
  if (line == "Traceback (most recent call last):") {
    state_ = state == State::after_python_thread ? State::in_thread_traceback : State::in_traceback;
    return std::nullopt;
  }
  if (state == State::in_traceback || state == State::in_thread_traceback) {
    if (!is_indented(line)) return panic_of(line, state == State::in_traceback);
    state_ = state;
    return std::nullopt;
  }
  if (state == State::after_rust_location) return panic_of(held_.append(" ").append(line), false);
  if (state == State::after_ruby_thread) return panic_of(line, false);
  if (state == State::after_caret && !is_indented(line)) return panic_of(line, true);
  if (state == State::after_error_name && line.starts_with("    at ")) return panic_of(held_, true);
  return scan_first_line(line);
}

std::optional<Panic> PanicScanner::scan_first_line(std::string_view line) {
  if (line.starts_with("  what():  ")) return panic_of(line.substr(2), true);
  if (line.find_first_not_of(" \t^") == std::string_view::npos) state_ = State::after_caret;
  if (is_indented(line)) return std::nullopt;
  if (line.starts_with("Exception in thread \"")) return panic_of(line, false);
  if (const auto at = line.find("http: panic serving "); at != std::string_view::npos)
    return panic_of(line.substr(at), false);
  if (is_fatal_line(line) || is_of_ruby(line) || is_of_perl(line)) return panic_of(line, true);
  if (line.starts_with("thread '") && line.contains(" panicked at ")) {
    if (!line.ends_with(':')) return panic_of(line, false);
    state_ = State::after_rust_location;
    held_ = line;
  } else if (line.starts_with("#<Thread:") && line.contains(" terminated with exception")) {
    state_ = State::after_ruby_thread;
  } else if (line.starts_with("Exception in thread ") ||
             line.starts_with("Exception occurred during processing of request")) {
    state_ = State::after_python_thread;
  } else if (line.substr(0, line.find_first_of(": ")).ends_with("Error")) {
    state_ = State::after_error_name;
    held_ = line;
  }
  return std::nullopt;
}

}  // namespace piccolo::programs
