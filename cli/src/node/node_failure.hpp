#pragma once

// How `piccolo node` ends after an error. A service manager starts it again after exit code 1, but
// not after 2 (deploy/systemd/piccolo.service).

#include <string>
#include <system_error>

namespace piccolo::cli {

// Prints the line, and returns exit code 1.
int end_for_restart(const std::string& line);

// The same if the cause can go away by itself: a busy port, an address or a name that the machine
// does not have yet, a lack of resources. Otherwise throws UsageError with the line.
int end_failed_start(const std::error_code& why, const std::string& line);

}  // namespace piccolo::cli
