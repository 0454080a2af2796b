#pragma once

// A write that shows whether writes succeed.

#include <cstdint>
#include <string>

namespace piccolo::store {

// One request. It goes through the log like any other write, and meets the quota, but changes
// nothing: it is a SET with XX of a key that has the random number in its name. Members of all
// versions know it. Its reply is null, or the error that other writes would get.
std::string write_probe(std::uint64_t random);

}  // namespace piccolo::store
