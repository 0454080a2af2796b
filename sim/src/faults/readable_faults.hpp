#pragma once

// Faults as people read them. The line of a fault is exact, because repro files, JSON and `known`
// use it. A summary or a log shows the same line with rounded times, and without the parts that
// only a replay needs:
//
//   stop db, restart in 245.591325ms 256us after the 3rd request of anyone (aimed at anyone)
//   stop db, restart in 246ms; triggered 256us after the 3rd request
//
// These functions work on the exact text, so that `merge` can use them on the logs of any release.

#include <string>
#include <string_view>

namespace piccolo {

// `text` begins with the line of a fault, and remarks can follow. Any other text stays as it is.
std::string readable_fault(std::string_view text);

// Removes the `(#3)` by which a fault can choose this loss of a disk.
std::string without_loss_number(std::string_view loss);

// Applies both to the lines of a report that show a fault or its losses, or quote a log.
std::string readable_report(std::string_view report);
// The same for a line that `LogPrinter` has printed.
std::string readable_log_line(std::string_view line);

}  // namespace piccolo
