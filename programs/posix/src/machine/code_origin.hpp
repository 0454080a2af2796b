#pragma once

// Whose code a function or a file is, judged by its name. Users look for races in their own code,
// and a runtime would take most of the preemptions.

#include <cstdint>
#include <string_view>

namespace piccolo::posix {

// If a function has several names, the greatest of their origins counts.
enum class CodeOrigin : std::uint8_t {
  own,
  library,    // can race on the data of its caller, as Go's maps do
  runtime,    // of a language, a sanitizer or an allocator
  primitive,  // a function of Go's runtime that synchronises goroutines, or may switch to another
};

// `name` is as in Go's table of functions: "net/http.(*Server).Serve".
CodeOrigin origin_of_go_function(std::string_view name) noexcept;
// Generated code has no points, so the functions that Java code calls stand in for it.
CodeOrigin origin_in_jvm(std::string_view symbol) noexcept;
// Of any other function.
CodeOrigin origin_of_symbol(std::string_view name) noexcept;
// `path` is as the program sees it. The functions of an `own` file can have other origins.
CodeOrigin origin_of_file(std::string_view path) noexcept;

}  // namespace piccolo::posix
