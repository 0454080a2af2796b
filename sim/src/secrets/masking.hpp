#pragma once

// Finds the known secrets in an output, and removes them.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "secrets/secrets.hpp"

namespace piccolo::sim {

inline constexpr std::string_view secret_reference_start = "${secret.";

struct SecretMatch {
  std::size_t begin = 0;
  std::size_t end = 0;
  const SecretText* found = nullptr;
};

// In order, and without overlaps. They can be escaped, or cut off by `...`.
std::vector<SecretMatch> find_secrets(std::string_view text, bool with_arguments = false);

// Replaces each by `${secret.NAME}`. JSON, TOML and pages stay valid. Binary data keeps its size.
std::string without_secrets(std::string_view output);
// Like `printable`. If it must cut the text, it first replaces the secrets, because a short remnant
// cannot be recognised later.
std::string cut_line(std::string_view text, std::size_t characters_max);
// Overwrites each with `*`. Returns whether there was one.
bool blank_secrets(std::span<char> bytes);

}  // namespace piccolo::sim
