#pragma once

// Finds entries that this version cannot apply exactly as their author did, such as those of a
// newer version. Each function returns what is not understood, "the unknown command `LPOP`", or
// an empty string.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::store {

// The content of an entry with commands, for a member that knows data versions up to this one.
// `keys`, unless null, gets the first key of each request, for `Keyspace::prefetch`.
std::string unknown_in_command_entry(std::string_view entry, std::uint32_t known_version,
                                     std::vector<std::string_view>* keys = nullptr);

// Requests on their way to an entry.
std::string unknown_in_writes(std::string_view requests, std::uint32_t version);

}  // namespace piccolo::store
