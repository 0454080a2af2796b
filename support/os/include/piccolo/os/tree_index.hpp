#pragma once

// What a base tree has answered, by path. docs/reference/repro-file.md describes the text.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/os/base_tree.hpp"

namespace piccolo::os {

struct TreeIndex {
  template <class Answer>
  using Answers = std::map<std::string, Answer, std::less<>>;

  Answers<std::optional<TreeEntry>> entries;  // empty for a name that does not exist
  Answers<std::vector<TreeName>> listings;
  Answers<std::uint32_t> subdirectories;
  Answers<TreeContent> contents;

  // One line for each answer.
  std::string to_text() const;
  // Adds a line of that text, without its newline. Returns false if it is malformed, or if a path
  // is not as `BaseTree` requires. Accepts any bytes.
  bool add_line(std::string_view line);

  bool operator==(const TreeIndex&) const = default;
};

// Writes `%`, control characters and bytes beyond ASCII as `%` and two hexadecimal digits.
std::string escape_field(std::string_view bytes);
// Nothing if it is malformed, or has a null byte.
std::optional<std::string> unescape_field(std::string_view text);

// Whether it is absolute, and has no empty name, `.` or `..`.
bool is_tree_path(std::string_view path) noexcept;

}  // namespace piccolo::os
