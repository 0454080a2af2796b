#pragma once

// Stack traces as text.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace piccolo::sim {

// What to do with the innermost frames that are in shared libraries, such as `abort` or `fopen`.
enum class LibraryFrames : std::uint8_t { skipped, shown };

// The functions of a stack, innermost first: demangled, with file and line if there is debug
// information, without the frames of signal handlers and of the simulator. The addresses must be
// from this process or a fork of it.
std::vector<std::string> stack_text(std::span<void* const> frames, LibraryFrames libraries);

}  // namespace piccolo::sim
