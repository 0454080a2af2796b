#pragma once

// Hashes and sorted sets for the reference. Names and values have at most 127 bytes, and scores are
// small integers.

#include <string>

#include "store/reference/reference.hpp"

namespace piccolo::sim {

bool is_collection_command(const CommandWords& words);
bool is_collection_read(const CommandWords& words);
bool can_grow_collection(const CommandWords& words);

std::string expect_collection_read(const ReferenceRead& read, const CommandWords& words);
std::string expect_collection_write(const ReferenceWrite& write, const CommandWords& words);

}  // namespace piccolo::sim
