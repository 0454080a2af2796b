#pragma once

// Files and directories of --out whose names come from programs.

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

namespace piccolo::sim {

// `parent/name`, without secrets, with `-` for all that is not plain ASCII in the name, and at most
// 64 characters of it. If that exists, even as a link, a number is added: `name.2`. `extension`
// follows.
std::filesystem::path unused_path(const std::filesystem::path& parent, std::string_view name,
                                  std::string_view extension = {});

// Creates such a path as a directory. Several processes can do so at once. Throws UsageError,
// or LostOutput if the disk is full.
std::filesystem::path create_new_directory(const std::filesystem::path& parent,
                                           std::string_view name);

[[noreturn]] void refuse_directory(const std::filesystem::path& path, const std::error_code& why);

}  // namespace piccolo::sim
