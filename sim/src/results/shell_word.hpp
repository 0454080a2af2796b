#pragma once

// Quotes words for commands that the user can paste into a shell.

#include <string_view>

#include "piccolo/sim/shell.hpp"

namespace piccolo::sim {

// Whether the text is a list of words as from `shell_word`, separated by spaces. Then it is safe to
// pass to a shell.
bool are_shell_words(std::string_view text);

}  // namespace piccolo::sim
