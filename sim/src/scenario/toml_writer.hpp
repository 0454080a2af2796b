#pragma once

// Writes the lines of a TOML file.

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

// A basic string in TOML.
std::string toml_string(std::string_view text);
std::string toml_string(Duration time);
// A bare key if possible.
std::string toml_key(std::string_view key);

class TomlWriter {
 public:
  void line(std::string_view key, std::string_view value) {
    text_ += fmt::format("{} = {}\n", key, value);
  }
  // "[faults]"
  void section(std::string_view header) { text_ += fmt::format("\n{}\n", header); }
  void raw(std::string_view text) { text_ += text; }
  std::string text() && { return std::move(text_); }

 private:
  std::string text_;
};

}  // namespace piccolo::sim
