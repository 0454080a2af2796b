#pragma once

// Expands a path with wildcards in the file system of a simulated host. It takes no virtual time.

#include <string>
#include <vector>

#include "fs/resolve.hpp"

namespace piccolo::posix {

bool has_wildcard(std::string_view path) noexcept;

// The paths that match, in alphabetical order and written as the pattern writes them. `*` and `?`
// match within a name, and `**` matches any number of directories, or at the end everything in
// them. As in a shell, no wildcard matches the dot at the start of a name. A last name without a
// wildcard need not exist. Returns -E2BIG if it would have to look at more than 100,000 names.
OrErrno<std::vector<std::string>> expand_wildcards(const Caller& caller, const DentryPtr& start,
                                                   std::string_view pattern);

}  // namespace piccolo::posix
