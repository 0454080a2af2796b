#pragma once

#include <string>
#include <string_view>

namespace piccolo::store::lua {

// 40 digits, in lower case.
std::string sha1_hex(std::string_view text);

}  // namespace piccolo::store::lua
