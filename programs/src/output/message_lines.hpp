#pragma once

// Helpers for the text of a test's failure, which the readers of the different runners share.

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::programs {

using TextLines = std::vector<std::string_view>;

// The message of one failure of a case.
struct Message {
  std::string text;
  // False if the test may have dealt with it, as with a handled exception or a progress line.
  bool is_certain = true;
};
using Messages = std::vector<Message>;

// Keeps the empty lines.
TextLines lines_in(std::string_view text);
// Joins the lines into one, with single spaces and without secrets.
std::string as_message(std::span<const std::string_view> lines);
bool begins_with_blank(std::string_view line) noexcept;
// The length of the place in a source file with which the text begins, such as `dir/pay.cc:12` or
// `test_pay.py::test_once`. It is 0 if there is none.
std::size_t source_place_length(std::string_view text) noexcept;
// Whether the whole text is a source file with a line number.
bool is_source_place(std::string_view text) noexcept;
// Whether the line is a frame of a stack trace of Java, JavaScript or .NET.
bool is_stack_frame(std::string_view line) noexcept;

}  // namespace piccolo::programs
