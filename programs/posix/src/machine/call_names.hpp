#pragma once

#include <cstdint>
#include <string>

namespace piccolo::posix {

// "ptrace", or "number 999" for one that this kernel header does not know.
std::string call_name(std::uint64_t number);

}  // namespace piccolo::posix
