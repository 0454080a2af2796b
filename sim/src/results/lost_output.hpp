#pragma once

// Output that a full or broken disk did not take. The command goes on, so that it still tells its
// result, and `run_commands` then chooses the exit code.

#include <stdexcept>
#include <string_view>
#include <system_error>

namespace piccolo::sim {

// Ends the part of a command that cannot go on. Whoever catches it calls `report_lost_output`.
class LostOutput : public std::runtime_error {
 public:
  LostOutput(std::string_view option, std::string_view path, const std::error_code& why);
};

// As opposed to a wrong path, which is an error of usage.
bool is_disk_failure(const std::error_code& error);

// Prints it. Both functions also cover the processes that are forked after the first call of one.
void report_lost_output(const LostOutput& lost);
// Whether output was lost since the last call.
bool take_lost_output();

}  // namespace piccolo::sim
