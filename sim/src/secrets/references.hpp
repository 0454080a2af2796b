#pragma once

// A scenario file refers to a secret as `${secret.NAME}`, or to a part of it as
// `${secret.NAME:OFFSET:LENGTH}`. Its section `[secrets]` says where each came from.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "secrets/secrets.hpp"

namespace piccolo::sim {

struct ReferringText {
  std::string text;
  std::vector<std::string> names;  // of the secrets without which it cannot be read
};

// `toml` is from `to_toml`, perhaps after comments. Unlike with `without_secrets`, the values give
// the same scenario again. Paths become relative to `directory`, unless it is empty. The section
// has the values of the secrets for which `stays` holds.
ReferringText with_references(std::string_view toml, const std::string& directory,
                              const std::function<bool(const Secret&)>& stays = {});

// Replaces the references for which `value_of` has a value.
std::string with_secret_values(
    std::string_view text,
    const std::function<std::optional<std::string_view>(std::string_view name)>& value_of);

}  // namespace piccolo::sim
