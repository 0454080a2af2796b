#pragma once

// A long token appears in fragments if it is split between writes, packets or lines.

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "secrets/masking.hpp"

namespace piccolo::sim {

// The texts must stay in place until the next call.
void index_fragments(std::span<const SecretText> texts);

// The fragment around `at`, if it has enough letters and digits from there on to be no coincidence.
// It does not begin before `earliest`.
std::optional<SecretMatch> fragment_at(std::string_view text, std::size_t at, std::size_t earliest);

}  // namespace piccolo::sim
