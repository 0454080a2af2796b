#pragma once

// Tells checks from other output that begins with `@`: decorators, annotations, documentation tags,
// package names and Ruby's variables, as test runners list them.

#include <cstdint>
#include <string_view>

namespace piccolo::programs {

enum class LineIntent : std::uint8_t {
  ordinary,
  unclear,  // an unknown word with fields, such as `@stored key`
  check,    // may be misspelt or malformed
};

struct LineContext {
  bool is_indented = false;
  bool has_called = false;  // its program has printed a `@call`
};

// `text` is from `check_text_of`.
LineIntent intent_of(std::string_view text, LineContext context);

}  // namespace piccolo::programs
