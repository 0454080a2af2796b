#pragma once

// Reads JSON Lines: one object on each line. No input takes unbounded time or memory per line.

#include <cstddef>
#include <expected>
#include <iosfwd>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "piccolo/config/text_input.hpp"

namespace piccolo::sim {

// docs/reference/limits.md states both.
inline constexpr std::size_t json_line_bytes_max = std::size_t{16} << 20U;
inline constexpr std::size_t json_depth_max = 32;  // of objects and arrays

struct JsonLineError {
  std::string what;           // the cause and the fix
  bool is_truncated = false;  // the file ends in the middle of an object
};

class JsonLines {
 public:
  // `from` must outlive the reader. `fix` ends the errors: "use a file written by `sim --jsonl`".
  JsonLines(std::istream& from, std::string_view fix);

  // Stores the next object, and skips blank lines before it. Returns false at the end of the
  // stream.
  std::expected<bool, JsonLineError> next(nlohmann::ordered_json& object);
  // The number of the last line that was read; 0 before the first.
  std::size_t line() const noexcept { return lines_.number(); }

 private:
  std::string fix_;
  LineReader lines_;
};

}  // namespace piccolo::sim
