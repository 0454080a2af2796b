#pragma once

// Recognises the lines in which programs report errors, to quote them. No verdict depends on this.

#include <span>
#include <string_view>

namespace piccolo::detail {

// In any case. The words must be in lower case.
bool mentions_any(std::string_view line, std::span<const std::string_view> words);
// "error", "fatal", "panic" and the like.
bool mentions_error(std::string_view line);

}  // namespace piccolo::detail
