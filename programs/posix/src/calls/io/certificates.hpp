#pragma once

// Tells observers which certificates a program reads. It does not change the run.

#include <cstddef>
#include <span>

#include "files/file.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::posix {

// `data` has just been read from the file.
void note_read_certificates(Env& env, const File& file, std::span<const std::byte> data);

}  // namespace piccolo::posix
