#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace piccolo::sim {

// "xxh3:0123456789abcdef"; nothing for what is not a readable regular file.
std::optional<std::string> file_digest(const std::filesystem::path& path);

}  // namespace piccolo::sim
