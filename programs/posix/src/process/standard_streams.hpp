#pragma once

// The standard streams of a program, as under a supervisor: the input is /dev/null, and the two
// outputs are pipes. Each line that is written to them is a line of the log.

#include "files/descriptor_table.hpp"
#include "files/line_buffer.hpp"
#include "fs/inode.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

class ProcessTable;

// The thread that is making a system call.
LineBuffer::Writer writer_of_call(const ProcessTable& table) noexcept;

// `settings` must outlive the files.
void open_standard_streams(const Caller& caller, DescriptorTable& files,
                           const Executable& settings);

}  // namespace piccolo::posix
