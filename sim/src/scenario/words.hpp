#pragma once

// Words in scenario files, for reading and writing.

#include <array>
#include <string_view>

namespace piccolo::sim {

// In the order of `Heal`.
inline constexpr std::array<std::string_view, 3> heal_names{"drawn", "all", "core"};
// For `Scenario::layout_drawn` and `usual_kernels`: the second word means true.
inline constexpr std::array<std::string_view, 2> layout_names{"named", "drawn"};
inline constexpr std::array<std::string_view, 2> kernel_names{"drawn", "usual"};
// For `Scenario::saved_starts`.
inline constexpr std::array<std::string_view, 2> start_names{"cold", "saved"};
// The first three, as help and messages have them. Files are read with either word, and written
// with the one above, which earlier releases know.
inline constexpr std::array<std::string_view, 3> heal_terms{"random", "all", "subset"};
inline constexpr std::array<std::string_view, 2> layout_terms{"named", "random"};
inline constexpr std::array<std::string_view, 2> kernel_terms{"random", "default"};
// For `Repro::breaks`: the second word means true.
inline constexpr std::array<std::string_view, 2> expectation_names{"holds", "breaks"};
// In the order of `FileSystem`.
inline constexpr std::array<std::string_view, 2> file_system_names{"ext4-xfs", "posix"};
// In the order of `LatencyModel::Shape`.
inline constexpr std::array<std::string_view, 4> shape_names{"constant", "uniform", "exponential",
                                                             "long-tailed"};
inline constexpr std::string_view unlimited = "unlimited";  // a bandwidth
inline constexpr const char* mixed_order = "mixed";         // the seed chooses one

}  // namespace piccolo::sim
