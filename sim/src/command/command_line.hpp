#pragma once

// Parsing and error messages, for all commands.

#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {

// Parses the arguments and runs the chosen command. Writes help and version to standard output, and
// an error as one line to standard error. Returns `exit_code`, which the command sets, or the code
// of the error. `arguments` are those of `main`; `default_command` is as in `Application`.
int run_commands(args::Command& app, std::vector<std::string> arguments,
                 const std::string& default_command, const int& exit_code);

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
