#pragma once

// The small languages within the strings of a Compose file.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "value.hpp"

namespace piccolo::compose {

struct Words {
  std::vector<std::string> words;
  char stopped_at = '\0';  // Compose drops the rest at one of `;&|<>` outside of quotes
};

// Splits a `command` as Compose does, without a shell. Nothing if a quote is not closed, or a
// parenthesis is not quoted.
std::optional<Words> split_command(std::string_view text);
// A command line for `sh -c` with exactly these words.
std::string join_command(std::span<const std::string> words);

// What a program gets for a scalar without quotes: `1.10` is "1.1", and `True` is "true".
std::string text_of_plain(const std::string& written);

// These fail for other values.
Duration duration_in(const Value& value);   // "1m30s"; longer times become 24 hours
std::int64_t bytes_in(const Value& value);  // "1.5g"; -1 is no limit
std::int64_t integer_in(const Value& value, std::int64_t low, std::int64_t high);

}  // namespace piccolo::compose
