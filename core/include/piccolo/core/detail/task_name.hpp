#pragma once

// The names of tasks in logs and reports.

#include <string>
#include <string_view>

namespace piccolo::detail {

// Turns the compiler's "piccolo::Task<void> shop::serve(piccolo::Env&)" into "shop::serve". The
// library's task that calls an RPC handler is named after its request.
std::string task_name(std::string_view function);

// Whether a result of `task_name` is a task of Piccolo, and not of the program.
inline bool is_library_task(std::string_view name) noexcept {
  return name.starts_with("piccolo::") || name.starts_with("a lambda in piccolo::");
}

}  // namespace piccolo::detail
