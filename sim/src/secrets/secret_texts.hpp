#pragma once

// Which texts reveal a secret. Replacing a harmless one, such as `1`, `true` or the name of a host,
// would garble the outputs and protect nothing.

#include <string_view>
#include <vector>

#include "secrets/secrets.hpp"

namespace piccolo::sim {

// Nothing if the value is harmless.
std::vector<SecretText> texts_of_secret(const Secret& secret, const PublicTexts& shown);

// The password of the first URL in the text, or else the user of an HTTP URL, which can be a token.
std::string_view credential_of_url(std::string_view text);
// The runs of other characters than the separators.
std::vector<std::string_view> fields_between(std::string_view text, std::string_view separators);
// Without blanks, quotes and backslashes at its ends, which the syntax around it also has.
std::string_view without_quoting(std::string_view text);

bool has_letter(std::string_view text);
// Only letters, or no letter: other files can have it by coincidence.
bool is_word_or_number(std::string_view text);

}  // namespace piccolo::sim
