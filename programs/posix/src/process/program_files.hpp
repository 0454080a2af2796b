#pragma once

// Gives the loader the files of a program from the simulated file system.

#include <cstdint>

#include "fs/executable_file.hpp"
#include "fs/inode.hpp"
#include "image/elf_image.hpp"

namespace piccolo::posix {

class MappedObject;
class Process;

// 0, or the error of execve(2) for an invalid ELF file or its interpreter.
std::int64_t check_loadable(const Caller& caller, const ExecutableFile& file);

// The descriptor of `Process::executable`. Throws std::runtime_error with the reason if it has
// none.
int executable_descriptor(const Process& process);

// Loads `Process::executable` with `started_with`. Throws as `load_program`.
StartState load_executable(Process& process, AddressSpace& space);

// Warns if most of the code of a mapped file could not be decoded. `file` may be null.
void report_unknown_code(Env& env, const MappedObject* file);

}  // namespace piccolo::posix
