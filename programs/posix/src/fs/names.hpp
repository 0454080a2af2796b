#pragma once

// Creates, removes and renames files, with the checks of Linux in its order. On the disk each
// change takes time, and its checks are repeated when it takes effect. Results are 0 or a negative
// error number.

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "fs/resolve.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::posix {

// Whether a file of this type can be created there.
std::int64_t check_creation(const Place& place, mode_t type);
// The mode has the type. `target` is that of a symbolic link. Sets `Place::found`.
Task<std::int64_t> create_file(Env& env, Place* place, mode_t mode, std::string target = {});
// A regular file without a name, which /proc shows in this directory under `label`.
DentryPtr create_unnamed(const Caller& caller, const std::shared_ptr<Store>& store,
                         const DentryPtr& directory, mode_t mode, std::string label);

Task<std::int64_t> link_file(Env& env, DentryPtr file, Place place);
Task<std::int64_t> remove_name(Env& env, Place place, bool is_directory);
// The same without taking time.
std::int64_t remove_now(Env& env, Place& place, bool is_directory);
// `flags`: RENAME_NOREPLACE or RENAME_EXCHANGE.
Task<std::int64_t> rename_file(Env& env, Place from, Place to, unsigned flags);

}  // namespace piccolo::posix
