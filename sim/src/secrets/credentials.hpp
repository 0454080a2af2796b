#pragma once

// Programs take connection strings apart, and can then print a password without its surroundings.

#include <string>
#include <string_view>
#include <vector>

namespace piccolo::sim {

// Of a variable or a field: `DB_PASSWORD`, `pwd`, `apiKey`.
bool is_name_of_password(std::string_view name);

// The password of the first URL in the text, or else the user of an HTTP URL, which can be a token.
std::string_view credential_of_url(std::string_view text);

// Those of its URLs, of `user:password@host`, of `Bearer TOKEN`, and of the fields with the name of
// a password. They can still have escapes. If the end of one is ambiguous, it has each reading.
std::vector<std::string_view> credentials_within(std::string_view text);

// The strings of a JSON object or list that are no keys, with their escapes. None for another text.
std::vector<std::string_view> strings_of_json(std::string_view text);

}  // namespace piccolo::sim
