#pragma once

// `Executable::result_file` and `result_files`. Both functions take no virtual time, and do nothing
// if the program has none.

namespace piccolo::posix {

class Process;

// Returns 0, or the error number if the file stays.
int remove_result_files(Process& process);
// False if the file says that the program has failed.
bool report_result_files(Process& process, int removal_error);

}  // namespace piccolo::posix
