#pragma once

// Which texts reveal a secret. Replacing a harmless one, such as `1`, `true` or the name of a host,
// would garble the outputs and protect nothing.

#include <cstddef>
#include <string_view>
#include <vector>

#include "secrets/secrets.hpp"

namespace piccolo::sim {

// From this length on, no other word has a text by chance.
inline constexpr std::size_t distinct_bytes_min = 8;

// Whether the user has also written this value where everybody can read it.
bool is_published(const Secret& secret, const PublicTexts& shown);
// Nothing if the value is harmless.
std::vector<SecretText> texts_of_secret(const Secret& secret, const PublicTexts& shown);

// The runs of other characters than the separators.
std::vector<std::string_view> fields_between(std::string_view text, std::string_view separators);
// Without blanks, quotes and backslashes at its ends, which the syntax around it also has.
std::string_view without_quoting(std::string_view text);

bool has_letter(std::string_view text);
// Only letters, or no letter: other files can have it by coincidence.
bool is_word_or_number(std::string_view text);

}  // namespace piccolo::sim
