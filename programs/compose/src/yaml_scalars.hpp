#pragma once

// libfyaml 0.7 finds where a scalar is, but gets the text of some wrong: with `''''`, with a blank
// line before an indented one after `>`, and the cases that are refused here.

#include <optional>
#include <string>
#include <string_view>

#include "value.hpp"

namespace piccolo::compose {

struct ScalarSource {
  std::string_view before;   // the file up to the content
  std::string_view content;  // between the quotes, or the lines after `|` or `>`
  Place place;
};

std::string single_quoted_text(const ScalarSource& scalar);
// Fails if more than one line break follows the last backslash of a line, or if that is doubled.
void check_double_quoted(const ScalarSource& scalar);
// Nothing if libfyaml's text is to be used. Fails for an empty block that took in what follows it.
std::optional<std::string> block_text(const ScalarSource& scalar);

}  // namespace piccolo::compose
