#include "piccolo/os/file_replacement.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void refuse(int error, const std::string& path) {
  throw std::system_error(error, std::generic_category(), path);
}

fs::path directory_of(const fs::path& path) {
  return path.has_parent_path() ? path.parent_path() : ".";
}

bool is_own_descriptor(const fs::path& link) {
  std::error_code error;
  return fs::is_symlink(link, error) &&
         fs::canonical(directory_of(link), error) == fs::canonical("/proc/self/fd", error) &&
         !error;
}

// Unlike `fs::canonical`, it also follows a link to a file that does not exist yet.
fs::path follow_links(fs::path path) {
  constexpr int links_max = 40;
  std::error_code ignored;
  for (int links = 0; fs::is_symlink(path, ignored) && !is_own_descriptor(path); ++links) {
    if (links == links_max) refuse(ELOOP, path);
    path = directory_of(path) / fs::read_symlink(path);
  }
  return path;
}

FileDescriptor open_file(const std::string& path, int flags, mode_t mode = 0) {
  return FileDescriptor(
      again_if_interrupted([&] { return ::open(path.c_str(), flags | O_CLOEXEC, mode); }));
}

FileDescriptor create_file(const std::string& path, mode_t mode) {
  return open_file(path, O_WRONLY | O_CREAT | O_EXCL, mode);
}

// Fails if another writer has the lock, or has renamed or removed the file since it was opened.
// Some network file systems have no locks.
void lock_or_refuse(const FileDescriptor& file, const std::string& path) {
  struct stat opened{};
  struct stat named{};
  if ((::flock(file.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) ||
      ::fstat(file.get(), &opened) != 0 || ::lstat(path.c_str(), &named) != 0 ||
      opened.st_ino != named.st_ino) {
    refuse(EWOULDBLOCK, path);
  }
}

// EINVAL: the file system cannot sync it.
void sync_file(const FileDescriptor& file) {
  if (again_if_interrupted([&] { return ::fsync(file.get()); }) != 0 && errno != EINVAL)
    throw_errno("fsync");
}

}  // namespace

FileReplacement::FileReplacement(const std::string& path, const ReplacementOptions& options)
    : is_durable_(options.is_durable) {
  if (path.empty()) refuse(ENOENT, path);
  const fs::path place = follow_links(path);
  struct stat old{};
  const bool exists = ::stat(path.c_str(), &old) == 0;
  if (exists && S_ISDIR(old.st_mode)) refuse(EISDIR, path);
  if (is_own_descriptor(place)) {
    // A copy shares the offset, so that other output to a redirected stream is not overwritten.
    file_ = FileDescriptor(::fcntl(std::stoi(place.filename()), F_DUPFD_CLOEXEC, 0));
  } else if (exists && !S_ISREG(old.st_mode)) {
    file_ = open_file(path, O_WRONLY | O_NOCTTY);
  } else {
    place_ = place;
    const mode_t mode = options.mode.value_or(exists ? old.st_mode & ACCESSPERMS : DEFFILEMODE);
    if (options.is_exclusive) {
      create_exclusive(mode);
    } else {
      create_numbered(mode);
    }
    if (exists && !options.mode) ::fchmod(file_.get(), mode);  // whatever the umask is
  }
  if (!file_.valid()) throw_errno(path);
}

FileReplacement::~FileReplacement() {
  if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

void FileReplacement::create_numbered(mode_t mode) {
  constexpr unsigned tries = 1000;
  for (unsigned number = 1; !file_.valid(); ++number) {
    temporary_ = place_ + ".part" + std::to_string(number);
    file_ = create_file(temporary_, mode);
    if (!file_.valid() && (errno != EEXIST || number == tries)) throw_errno(temporary_);
  }
}

// A leftover is not reused, because others may be able to read it.
void FileReplacement::create_exclusive(mode_t mode) {
  temporary_ = place_ + ".part";
  file_ = create_file(temporary_, mode);
  if (!file_.valid() && errno == EEXIST) {
    const FileDescriptor leftover = open_file(temporary_, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    if (leftover.valid()) lock_or_refuse(leftover, temporary_);
    if (::unlink(temporary_.c_str()) != 0 && errno != ENOENT) throw_errno(temporary_);
    file_ = create_file(temporary_, mode);
  }
  if (!file_.valid()) refuse(errno == EEXIST ? EWOULDBLOCK : errno, temporary_);
  lock_or_refuse(file_, temporary_);
}

void FileReplacement::write(std::string_view bytes) {
  constexpr std::size_t buffer_bytes = std::size_t{64} * 1024;
  if (buffer_.size() + bytes.size() < buffer_bytes) {
    buffer_ += bytes;
    return;
  }
  write_all(file_.get(), buffer_);
  buffer_.clear();
  write_all(file_.get(), bytes);
}

void FileReplacement::commit() {
  write_all(file_.get(), buffer_);
  buffer_.clear();
  if (!is_direct()) {
    if (is_durable_) sync_file(file_);
    if (std::rename(temporary_.c_str(), place_.c_str()) != 0) throw_errno(place_);
    temporary_.clear();
  }
  if (!is_direct() && is_durable_) {
    // A directory that may only be written to cannot be opened for a sync.
    const FileDescriptor directory = open_file(directory_of(place_), O_RDONLY | O_DIRECTORY);
    if (!directory.valid() && errno != EACCES) throw_errno(place_);
    if (directory.valid()) sync_file(directory);
  }
  file_ = {};
}

}  // namespace piccolo::os
