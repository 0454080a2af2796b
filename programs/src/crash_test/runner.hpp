#pragma once

// Runs the three commands of a crash test, each after a new boot of the same host.

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "launch/lone_host.hpp"
#include "options.hpp"
#include "recording.hpp"

namespace piccolo::programs::crash_test {

// Its functions throw `UsageError` for what the user must correct.
class Runner {
 public:
  explicit Runner(const Options& options);

  // The setup, and then the command. After an injected error, the command may end in any way.
  Recording record();
  // A check that takes too much CPU time ends the process with this code and message.
  FinishedProgram check(const DiskImage& files, std::string_view output, int code_of_hang,
                        std::string_view message_of_hang, bool watches_calls = false);
  // The files after a shell command, whatever its exit code. It gets the paths as its arguments.
  DiskImage change(const DiskImage& files, std::string_view command,
                   std::span<const std::string> paths);

  // The system calls that the programs have missed so far.
  const std::set<std::string>& refused() const noexcept { return refused_; }

 private:
  DiskImage set_up();
  FinishedProgram run(LoneHost& host, Program program);
  FinishedProgram run_to_end(LoneHost& host, Program program, std::string_view what,
                             bool must_succeed);

  const Options& options_;
  WallTime boot_time_;
  Program check_;
  std::set<std::string> refused_;
};

}  // namespace piccolo::programs::crash_test
