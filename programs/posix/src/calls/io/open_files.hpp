#pragma once

// What the calls of this directory ask of an open file.

#include <fcntl.h>
#include <sys/stat.h>

#include "calls/call.hpp"
#include "fs/dentry.hpp"

namespace piccolo::posix {

// As `Call::file`, but also null for O_PATH.
inline File* usable_file(const Call& call, Fd fd) {
  File* const file = call.file(fd);
  return file == nullptr || (file->flags & O_PATH) != 0 ? nullptr : file;
}

inline bool is_readable(const File& file) noexcept {
  return (file.flags & O_ACCMODE) == O_RDONLY || (file.flags & O_ACCMODE) == O_RDWR;
}
inline bool is_writable(const File& file) noexcept {
  return (file.flags & O_ACCMODE) == O_WRONLY || (file.flags & O_ACCMODE) == O_RDWR;
}
inline bool is_blocking(const File& file) noexcept { return (file.flags & O_NONBLOCK) == 0; }

inline struct stat file_status(const File& file) {
  struct stat status{};
  status_of(file, status);
  return status;
}
// S_IFREG, for example; 0 for an anonymous inode.
inline mode_t file_type(const File& file) { return file_status(file).st_mode & S_IFMT; }

// Whether it can be read and written at an offset.
inline bool has_offsets(File& file) {
  const mode_t type = file_type(file);
  return type == S_IFREG || type == S_IFDIR || (type == S_IFCHR && file.seek(0, SEEK_CUR) >= 0);
}
// Whether it is a pipe, a socket or a terminal.
inline bool is_stream(File& file) { return file_type(file) != 0 && !has_offsets(file); }

}  // namespace piccolo::posix
