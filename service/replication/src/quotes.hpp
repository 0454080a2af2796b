#pragma once

#include <string>
#include <string_view>

namespace piccolo::replication::detail {

// Puts a backslash before each quote and backslash.
inline std::string escape_quotes(std::string_view text) {
  std::string escaped;
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') escaped += '\\';
    escaped += letter;
  }
  return escaped;
}

}  // namespace piccolo::replication::detail
