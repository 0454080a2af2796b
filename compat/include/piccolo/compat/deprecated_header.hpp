#pragma once

// Makes the inclusion of a header a warning of -Wdeprecated-declarations. Unlike `#warning`, that
// can be turned off together with the warnings about names. `name` is unique for each header.
#define PICCOLO_DEPRECATED_HEADER(name, advice)                      \
  namespace piccolo::compat {                                        \
  [[deprecated(advice)]] inline constexpr bool header_##name = true; \
  static_assert(header_##name);                                      \
  }
