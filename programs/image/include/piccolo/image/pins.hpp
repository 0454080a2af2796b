#pragma once

// The file piccolo.lock: the digest that `pull` found for each reference.

#include <cstddef>
#include <expected>
#include <map>
#include <string>
#include <string_view>

namespace piccolo::image {

inline constexpr const char* pins_file_name = "piccolo.lock";
inline constexpr std::size_t pins_bytes_max = std::size_t{1} << 20U;

// From a reference as the user wrote it, to the digest of its manifest in the registry.
using Pins = std::map<std::string, std::string>;

// Accepts any bytes. The error begins with "LINE:COLUMN: ".
std::expected<Pins, std::string> parse_pins(std::string_view text);
std::string pins_text(const Pins& pins);

}  // namespace piccolo::image
