#pragma once

#include <cstddef>
#include <filesystem>

namespace piccolo::os {

// Percent-encodes the characters that GitHub's artifacts and Windows refuse, in all names below the
// directory. Replaces no file. Returns the number of changed names. Throws std::system_error.
std::size_t make_names_portable(const std::filesystem::path& directory);

}  // namespace piccolo::os
