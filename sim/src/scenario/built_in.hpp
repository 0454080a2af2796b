#pragma once

// The files of /scenarios, which embed_scenarios.cmake compiles into the library.

#include <span>
#include <string_view>

namespace piccolo::sim {

struct EmbeddedFile {
  std::string_view name;  // without `.toml`
  std::string_view text;
};

std::span<const EmbeddedFile> embedded_scenarios();  // sorted by name

}  // namespace piccolo::sim
