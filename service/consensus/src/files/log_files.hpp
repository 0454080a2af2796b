#pragma once

// The files of the log, as they are before `RecordLog` opens them.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/log_segment.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

inline constexpr std::string_view log_directory = "log";
// Exists while damaged files are being moved. So `open` continues after a crash.
inline constexpr std::string_view moving_directory = "damaged.new";
// A segment has at least so much space reserved at its end when it begins.
inline constexpr std::uint64_t reserve_bytes_min = 4096;

std::string segment_path(std::uint32_t segment);
// In ascending order. None if the directory is missing.
Task<Result<std::vector<std::uint32_t>>> list_segments(Storage& storage);
// Fails with `unknown_version`, and with the errors of `Storage`.
Task<Result<SegmentState>> read_segment_state(Storage& storage, std::uint32_t segment,
                                              bool is_last);

}  // namespace piccolo::store
