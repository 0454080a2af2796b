#pragma once

// The values of `--with`.

#include <string>

#include "bundle_tree.hpp"

namespace piccolo::bundle {

// `SOURCE:/TARGET`, or a directory. That one replaces the programs' directory, or the directory
// above it with which it has the most files in common, such as the root of the repository. Throws
// UsageError.
Overlay parse_overlay(const std::string& text, const Bundle& bundle);

}  // namespace piccolo::bundle
