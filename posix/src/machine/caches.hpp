#pragma once

// The simulator keeps linked programs and what it has found in their code for later runs. No run
// may notice that, which tests check by turning these caches off.

#include <cstdlib>
#include <string_view>

namespace piccolo::posix {

inline bool uses_caches() noexcept {
  static const bool is_on = [] {
    const char* const value = std::getenv("PICCOLO_CACHES");  // NOLINT(concurrency-mt-unsafe)
    return value == nullptr || std::string_view(value) != "off";
  }();
  return is_on;
}

}  // namespace piccolo::posix
