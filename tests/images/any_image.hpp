#pragma once

// What the parsers of images must do with any bytes. A failure is an assertion. Each function
// returns whether the bytes were accepted.

#include <string_view>

namespace piccolo::image {

// Tar archives, separated by "\xff\xff".
bool check_layers(std::string_view bytes);
// Lines that alternate between a file's name and its content. `$N` is the digits of the digest of
// file N, from 0, if that came earlier.
bool check_manifests(std::string_view bytes);
bool check_reference(std::string_view bytes);
bool check_pins(std::string_view bytes);

}  // namespace piccolo::image
