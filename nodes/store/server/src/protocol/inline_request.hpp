#pragma once

#include <string>
#include <string_view>

namespace piccolo::store {

// Converts a line of words to a request. Words may be in quotes, as in Redis: "a\x00b\n" with
// escapes, 'it\'s' without. Returns false if a quote does not end, or a word follows it directly.
bool convert_inline(std::string_view line, std::string& request);

}  // namespace piccolo::store
