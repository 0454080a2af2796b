#pragma once

// Lets images of the simulated disk copy and describe `Metadata`.

#include <memory>
#include <string>

#include "fs/store.hpp"

namespace piccolo::posix {

void allow_images(const std::shared_ptr<Store>& store);

// The argument of `use_files_of_host` for a program with this absolute working directory.
std::string working_folder_of(const std::string& directory, bool is_in_container);

}  // namespace piccolo::posix
