#pragma once

// Removes from paths and log lines what differs each time that a program passes the same code.

#include <string>
#include <string_view>

namespace piccolo {

// The last component as a pattern of fnmatch(3) that fits into a fault line: `log-*.tmp` for
// `data/log-0017.tmp`. Empty if nothing but `*` would be left.
std::string file_pattern(std::string_view path);

// The first words of the line that consist of letters only: `became leader at term` for
// `12:00:01 8e9e05c5 became leader at term 7`. Can be empty.
std::string line_pattern(std::string_view line);

}  // namespace piccolo
