#pragma once

// Resolves the paths that a program passes to system calls.

#include <fcntl.h>

#include <cstdint>
#include <functional>
#include <string_view>

#include "calls/call.hpp"
#include "fs/resolve.hpp"

namespace piccolo::posix {

inline constexpr DirFd in_working_directory{AT_FDCWD};

Caller caller_of(const Call& call) noexcept;

// `directory` is a descriptor or AT_FDCWD. Of `flags`, AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH count.
OrErrno<DentryPtr> find_path(const Call& call, int directory, std::string_view path, int flags = 0);
OrErrno<DentryPtr> find_path(const Call& call, DirFd directory, GuestString path, int flags = 0);
// For calls that create or remove the last name.
OrErrno<Place> find_place(const Call& call, int directory, std::string_view path);
OrErrno<Place> find_place(const Call& call, DirFd directory, GuestString path);
// Where the resolution of the path begins. `is_root`: at the directory, also if it is absolute.
OrErrno<DentryPtr> start_of(const Call& call, int directory, std::string_view path,
                            bool is_root = false);

// Null (EBADF) also for a descriptor of O_PATH.
FilePtr find_open_file(const Call& call, Fd fd);
OrErrno<DentryPtr> find_open_dentry(const Call& call, Fd fd);

// For bind(2): creates the name of a Unix socket, and then calls `bound`. The socket sets
// `Inode::socket`, and keeps the dentry. Returns the result of the call, which may continue later.
std::int64_t create_socket_name(const Call& call, const File& socket, std::string_view path,
                                std::function<void(const DentryPtr&)> bound);
// For connect(2) and sendto(2). -ECONNREFUSED if no socket is bound there.
OrErrno<FilePtr> find_socket(const Call& call, std::string_view path);

}  // namespace piccolo::posix
