#pragma once

// Files of each host through which programs report checks. Like `assertions_path`, they can be
// opened in any way, by several processes at once, and no fault affects them.

#include <string_view>

namespace piccolo::posix {

// Its lines go to the log, and to `Observer::program_wrote` with `is_in_checks_file`.
inline constexpr std::string_view checks_path = "/dev/checks";

// Its only file, `sdk.jsonl`, is the same device as `assertions_path`.
inline constexpr std::string_view assertions_directory = "/dev/antithesis";

}  // namespace piccolo::posix
