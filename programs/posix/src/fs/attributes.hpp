#pragma once

// Changes the attributes of a file. This takes no time, and a power loss can undo it as it undoes a
// change of a name. Results are 0 or a negative error number.

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "fs/dentry.hpp"

namespace piccolo::posix {

std::int64_t change_mode(const Caller& caller, const Dentry& file, mode_t mode);
// -1 keeps an id.
std::int64_t change_owner(const Caller& caller, const Dentry& file, uid_t user, gid_t group);
// The times of access and of modification, as for utimensat(2).
std::int64_t change_times(const Caller& caller, const Dentry& file,
                          const std::array<timespec, 2>& times);
// Without a value, removes it. The file must be stored.
void change_extended(Env& env, const Dentry& file, const std::string& name,
                     std::optional<std::string> value);

}  // namespace piccolo::posix
