#pragma once

// File systems that are mounted at no path. They are unmounted when the last descriptor of them is
// closed, so nothing is left behind by a process that was killed.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::crash {

using os::FileDescriptor;

// All functions here throw std::system_error.

// Names and values. An empty value is for flags.
using MountOptions = std::vector<std::pair<std::string, std::string>>;
FileDescriptor mount(const std::string& type, const MountOptions& options);

// Mounts the file system in a file through a loop device, which is freed when it is unmounted.
FileDescriptor mount_image(const std::string& type, int image);

// A path to an open file or folder, for this process.
std::string path_of(int fd);

// A file in memory, filled with zeros.
FileDescriptor memory_file(std::uint64_t size);

}  // namespace piccolo::crash
