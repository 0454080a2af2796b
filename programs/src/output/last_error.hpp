#pragma once

// Finds the line that says why a program has exited. That is often not its last one: a stack trace
// or a farewell can follow.

#include <string>
#include <string_view>

namespace piccolo::programs {

class LastError {
 public:
  void started();
  void printed(std::string_view line);
  // It has begun to listen, or has read from the network, so it has survived its lines so far.
  void went_on() noexcept { recent_.clear(); }
  // A fault has killed it. If it has never failed, the errors that it logged on its way are
  // routine.
  void killed();

  // Call it when the program exits with an error. Returns its last panic or error, or else its last
  // line about something that failed. The line is safe to print, and empty if there is none.
  std::string failed();

 private:
  bool is_routine(std::string_view line) const;

  // Each line ends with a newline.
  std::string first_;    // of this start
  std::string recent_;   // since it went on
  std::string routine_;  // without digits
  bool has_failed_ = false;
};

}  // namespace piccolo::programs
