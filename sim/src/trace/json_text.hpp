#pragma once

// JSON as text. Bytes that are not UTF-8, which programs may log, become U+FFFD.

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace piccolo::sim {

// On one line, or indented by `indent` spaces.
std::string json_text(const nlohmann::ordered_json& json, int indent = -1);

// A string with quotation marks and escapes.
std::string json_string(std::string_view text);

// At most 512 KiB of a program's text. Escaped, it stays far below `json_line_bytes_max`.
std::string clipped(std::string_view text);

}  // namespace piccolo::sim
