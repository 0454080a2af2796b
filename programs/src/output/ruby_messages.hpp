#pragma once

// Finds the messages of Ruby's test runners. Ruby adds source code and spelling advice to some
// errors, and the runners add backtraces. These must be left out, because they can match `outages`.

#include <optional>
#include <string>
#include <string_view>

#include "message_lines.hpp"

namespace piccolo::programs {

// Minitest's JUnit reporter cuts the `message` attribute of a failure at its first line break, and
// ends it with "...". The lost lines often have the cause, such as the exception that
// `assert_raises` got. This returns the whole message from the text of the element, as one line. It
// returns nothing if `message` was not cut, or if `body` does not repeat it.
std::optional<std::string> completed_message(std::string_view message, const TextLines& body);

// One error as RSpec describes it, in a text that begins with "Failure/Error:".
struct RspecError {
  std::string_view type;  // empty for RSpec's own classes
  TextLines message;
};

// The result points into `body`. It is nothing if RSpec has not written that, or if the message
// cannot be told from the source code.
std::optional<RspecError> rspec_error_in(std::string_view body);

// `message` without its additions. Returns nothing unless `body` is RSpec's, and repeats it.
std::optional<std::string> message_of_rspec(std::string_view message, std::string_view body);

// A failed expectation of RSpec that a later exception has replaced, as one of an `ensure` block
// does. `body` has no empty lines.
std::optional<Message> replaced_expectation(const TextLines& body);

// Whether the line is a frame of a Ruby backtrace, such as "lib/store.rb:7:in `get'".
bool is_ruby_frame(std::string_view line) noexcept;

}  // namespace piccolo::programs
