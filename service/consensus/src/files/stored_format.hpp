#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

// As `complaint_about_format`, but a version that is not a number, or that differs from this one in
// a single bit, is `damaged_data`. So new versions must skip such numbers.
std::error_code complaint_about_stored(std::span<const std::byte> file,
                                       std::string_view format) noexcept;

// `path` must stay valid until the task ends.
Task<Result<std::vector<std::byte>>> read_whole_file(Storage& storage, std::string_view path);

}  // namespace piccolo::store
