#pragma once

// Minitest's JUnit reporter cuts the `message` attribute of a failure at its first line break, and
// ends it with "...". The whole message is in the text of the element, between a heading and a
// backtrace. The lost lines often have the cause, such as the exception that `assert_raises` got.

#include <optional>
#include <string>
#include <string_view>

#include "message_lines.hpp"

namespace piccolo::programs {

// The whole message as one line, without its backtrace and without source code. Returns nothing if
// `message` was not cut, or if `body` does not repeat it.
std::optional<std::string> completed_message(std::string_view message, const TextLines& body);

// Whether the line is a frame of a Ruby backtrace, such as "lib/store.rb:7:in `get'".
bool is_ruby_frame(std::string_view line) noexcept;

}  // namespace piccolo::programs
