#pragma once

// Selects the planted bug of a run. All services are correct when PLANTED_MISTAKE is not set.

#include <cstdlib>
#include <string>
#include <string_view>

// Returns true if the environment variable PLANTED_MISTAKE equals the name.
inline bool is_planted(std::string_view name) {
  static const std::string planted = [] {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): read once, before any thread
    const char* value = std::getenv("PLANTED_MISTAKE");
    return std::string(value == nullptr ? "" : value);
  }();
  return planted == name;
}
