#pragma once

// Recognises how the runtimes of common languages print a panic or an uncaught exception.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::programs {

struct Panic {
  std::string message;  // one line, safe to print
  // Programs also log errors that they have handled in this form, so it only counts if they exit.
  bool needs_exit = true;
};

class PanicScanner {
 public:
  // Takes the lines of a program in their order. Returns a panic at the line that completes it.
  std::optional<Panic> scan(std::string_view line);

 private:
  enum class State : std::uint8_t {
    idle,
    after_rust_location,
    after_ruby_thread,
    after_python_thread,
    in_traceback,
    in_thread_traceback,
    after_error_name,  // of JavaScript, if a stack frame follows
    after_caret,       // Node.js marks the source of an uncaught value
  };

  std::optional<Panic> scan_first_line(std::string_view line);

  State state_ = State::idle;
  std::string held_;  // the previous line, in some states
};

}  // namespace piccolo::programs
