#pragma once

// The lines that the SDKs of Antithesis write to the file in ANTITHESIS_SDK_LOCAL_OUTPUT.

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::programs {

// All its text is safe to print, and cut off if it is long.
struct AssertionLine {
  enum class Type : std::uint8_t { always, sometimes, reachability };
  Type type = Type::always;
  bool hit = false;  // false: the line only declares the assertion
  bool must_hit = false;
  bool condition = false;
  std::string message = {};  // never empty
  std::string place = {};    // "main.go:12", or empty
  std::string details = {};  // as JSON, or empty

  bool has_failed() const noexcept {
    return hit && (type == Type::always ? !condition : type == Type::reachability && !must_hit);
  }
};

// Nothing for a blank line and for the other objects of the SDKs. An error is safe to print.
std::expected<std::optional<AssertionLine>, std::string> parse_assertion_line(
    std::string_view line);

}  // namespace piccolo::programs
