#pragma once

// `Executable::result_file` and `result_files`. The functions take no virtual time, and do nothing
// if the program has none.

#include <cstdint>
#include <ctime>
#include <map>
#include <memory>
#include <string>
#include <tuple>

#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

class Process;

// What was left of the result files when a program started.
struct EarlierResults {
  // The seconds and nanoseconds of a file's last change, and its size.
  using Version = std::tuple<std::time_t, std::int64_t, std::uint64_t>;

  int error = 0;                        // why an earlier result may still be there
  std::map<std::string, Version> kept;  // the other files that a wildcard matches, by path
};

EarlierResults remove_result_files(Process& process);
// For `ResultFiles::started`. The arguments must outlive the result.
std::shared_ptr<const Executable::ResultFiles::Reader> offer_result_files(
    Process& process, const EarlierResults& earlier);
// False if the file says that the program has failed.
bool report_result_files(Process& process, const EarlierResults& earlier);

}  // namespace piccolo::posix
