#pragma once

// Recognises the lines of a sanitizer's report. AddressSanitizer follows the line that names the
// error with a map of its shadow memory, so the last lines of such a program say nothing.

#include <string_view>

namespace piccolo::sim {

// Of the section of a failure that quotes the summaries.
inline constexpr std::string_view sanitizer_heading = "found by a sanitizer";

// "SUMMARY: AddressSanitizer: heap-use-after-free cache.cpp:12 in get"
bool is_sanitizer_summary(std::string_view line) noexcept;

// "  Left alloca redzone:     ca", also after the name of a program.
bool is_shadow_legend(std::string_view line) noexcept;

}  // namespace piccolo::sim
