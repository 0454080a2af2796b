#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::store {

// As `complaint_about_format`, but a version that is not a number, or that differs from this one in
// a single bit, is `damaged_data`. So new versions must skip such numbers.
std::error_code complaint_about_stored(std::span<const std::byte> file,
                                       std::string_view format) noexcept;

// Which snapshot a file has that begins with these bytes. Returns nothing unless they include its
// format and its intact first slice. It is defined in snapshot_files.cpp.
std::optional<raft::Snapshot> snapshot_at_beginning(std::span<const std::byte> file);

// `path` must stay valid until the task ends.
Task<Result<std::vector<std::byte>>> read_whole_file(Storage& storage, std::string_view path);

}  // namespace piccolo::store
