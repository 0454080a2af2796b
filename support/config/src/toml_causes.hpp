#pragma once

// Explains syntax errors, such as those that come from word processors and from Windows paths.

#include <optional>
#include <string_view>

#include "piccolo/config/toml.hpp"

namespace piccolo::detail {

inline constexpr const char* backslash_fix =
    R"(put the text in single quotes, as in 'C:\data', or double each backslash)";

// The cause of the syntax error at this position, if it is a curly quote, a backslash or a no-break
// space on the same line.
std::optional<TextError> find_cause(std::string_view text, TextPosition error);

// Whether the `=` of a key precedes this position on its line.
bool is_in_value(std::string_view text, TextPosition at);

}  // namespace piccolo::detail
