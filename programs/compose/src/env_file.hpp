#pragma once

// `.env` and the files of `env_file`.

#include <cstdint>
#include <string_view>

#include "variables.hpp"

namespace piccolo::compose {

enum class EnvFormat : std::uint8_t { dotenv, raw };

// Adds the variables of a file to `into`. Its values see `outer`, and then `into`. `text` is from
// `clean_text`. Returns the names to which it gives a value.
std::vector<std::string> read_env_file(std::string_view text, const Source& source,
                                       EnvFormat format, const Lookup& outer, Variables& into,
                                       Budget& budget);

}  // namespace piccolo::compose
