#pragma once

// The standard output and standard error of a command, without its secrets.

#include <string>
#include <string_view>

namespace piccolo::sim {

// Writes to standard output. `run_commands` reports write errors at the end.
void print(std::string_view text);
// Writes to standard error, for what is not the result of the command.
void print_aside(std::string_view text);

// While it exists, it collects what these two functions and `run_commands` write on this thread.
class CapturedOutput {
 public:
  CapturedOutput() noexcept;
  ~CapturedOutput();
  CapturedOutput(const CapturedOutput&) = delete;
  CapturedOutput& operator=(const CapturedOutput&) = delete;

  const std::string& text() const noexcept { return text_; }

 private:
  std::string text_;
  std::string* outer_;
};

}  // namespace piccolo::sim
