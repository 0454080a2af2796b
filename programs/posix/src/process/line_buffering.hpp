#pragma once

// Makes runtimes write each line of standard output at once (`Executable::line_buffered`). A
// terminal would do that too, but programs such as redis-cli print something else to one. For
// glibc, see standard_streams.cpp.

#include <string>
#include <string_view>
#include <vector>

#include "process/process.hpp"

namespace piccolo::posix {

// Ruby has no option for it, but can load a file first.
inline constexpr std::string_view ruby_prelude_path = "/dev/unbuffered.rb";
inline constexpr std::string_view ruby_prelude = "STDOUT.sync = true unless STDOUT.stat.file?\n";

// Adds the variables for Python, Perl and Ruby. Options that these already have stay.
void add_unbuffered_variables(std::vector<std::string>& environment);

// Adds `-u` for a Python that has lost its variable, or that `-I` or `-E` tells to ignore it.
void unbuffer_isolated_python(StartInfo& program);

// Whether the thread's TIOCGWINSZ is the one by which musl chooses the buffering of `stdout`. Its
// `isatty` makes the same request.
bool is_musl_choosing_buffering(Process& process, const CpuState& cpu);

}  // namespace piccolo::posix
