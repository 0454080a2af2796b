#pragma once

#include <string_view>
#include <vector>

#include "value.hpp"

namespace piccolo::compose {

// The documents of a file, with aliases and merge keys resolved. `text` is from `clean_text`.
std::vector<Value> parse_yaml(std::string_view text, const Source& source, Budget& budget);

}  // namespace piccolo::compose
