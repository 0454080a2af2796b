#pragma once

// Notices check lines that a program with `Executable::line_buffered` still holds back, and passes
// them to `Observer::program_buffered`.

#include <cstddef>
#include <span>

#include "process/process.hpp"

namespace piccolo::posix {

// The process has read this from a file that is not on a disk.
void note_read_lines(Process& process, File& file, std::span<const std::byte> data);

// The process is about to write this to a file that is not on a disk.
void report_late_lines(Process& process, File& file, std::span<const std::byte> data);

// The process is being killed or stopped, and still has its memory and its descriptors.
void report_lost_lines(Process& process);

}  // namespace piccolo::posix
