#pragma once

// Features that the simulator refuses, and that many real kernels, file systems or containers
// refuse too. Programs try them and fall back on something else, so the run is still realistic.

#include <span>
#include <string_view>

namespace piccolo::posix {

// System calls, and the flags or options that `Call::refuse` names.
std::span<const std::string_view> optional_features() noexcept;

}  // namespace piccolo::posix
