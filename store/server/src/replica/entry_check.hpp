#pragma once

// Finds entries that this version cannot apply exactly as their author did, such as those of a
// newer version. Each function returns what is not understood, "the unknown command `LPOP`", or
// an empty string.

#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/node/raft/entry.hpp"

namespace piccolo::store {

// Everything but the commands. A configuration takes effect as soon as it is in the log, and so
// might an unknown kind of entry: check this before the entry is stored.
std::string unknown_in_entry(const raft::Entry& entry);

// The content of an entry with commands, for a member that knows data versions up to this one.
std::string unknown_in_command_entry(std::string_view entry, std::uint32_t known_version);

// Requests without a header. `is_logged`: they are in an entry, not on their way to one.
std::string unknown_in_writes(std::string_view requests, std::uint32_t version,
                              bool is_logged = false);

}  // namespace piccolo::store
