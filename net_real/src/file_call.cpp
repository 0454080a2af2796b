#include "file_call.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <new>
#include <string_view>
#include <utility>

#include "socket_address.hpp"

namespace piccolo::real {
namespace {

using Kind = StorageRequest::Kind;

// Without O_NONBLOCK, opening a named pipe waits for its other end.
constexpr int always = O_CLOEXEC | O_NOCTTY | O_NONBLOCK;
constexpr mode_t permissions = 0666;  // less the umask

int flags_of(OpenMode mode) noexcept {
  switch (mode) {
    case OpenMode::read:
      return O_RDONLY;
    case OpenMode::write:
      return O_RDWR;
    case OpenMode::create:
      return O_RDWR | O_CREAT;
    case OpenMode::create_new:
      return O_RDWR | O_CREAT | O_EXCL;
  }
  return O_RDONLY;
}

struct CloseFolder {
  void operator()(DIR* folder) const noexcept { static_cast<void>(::closedir(folder)); }
};

constexpr std::size_t write_slice_bytes = std::size_t{1} << 20U;

ssize_t append_to(int file, const iovec& bytes) noexcept {
  const ssize_t took = ::pwritev2(file, &bytes, 1, 0, RWF_APPEND);
  if (took >= 0 || errno != EOPNOTSUPP) return took;
  // qemu lacks that call. O_APPEND on the descriptor itself would also move other writes.
  if (::write(file, bytes.iov_base, 0) < 0) return -1;  // it is not open for writing
  std::array<char, 32> path{};
  static_cast<void>(std::snprintf(path.data(), path.size(), "/proc/self/fd/%d", file));
  const os::FileDescriptor appending(::open(path.data(), O_WRONLY | O_APPEND | O_CLOEXEC));
  return appending.valid() ? ::writev(appending.get(), &bytes, 1) : -1;
}

}  // namespace

FileCall::FileCall(const StorageRequest& request, int folder, int file)
    : kind_(request.kind),
      and_sync_(request.and_sync),
      mode_(request.mode),
      folder_(folder),
      file_(file),
      path_(request.path),
      new_path_(request.new_path),
      offset_(request.offset),
      size_(std::max(request.data.size(), request.buffer.size())) {
  if (!request.data.empty()) size_ = std::min(size_, write_slice_bytes);
  if (size_ > 0) bytes_ = std::make_unique_for_overwrite<std::byte[]>(size_);
  if (request.data.empty()) return;
  std::memcpy(bytes_.get(), request.data.data(), size_);
  uncopied_ = request.data.subspan(size_);
}

void FileCall::detach() noexcept {
  const std::scoped_lock lock(mutex_);
  uncopied_ = {};
}

std::size_t FileCall::copy_next_slice() noexcept {
  const std::scoped_lock lock(mutex_);
  const std::size_t size = std::min(uncopied_.size(), size_);
  if (size > 0) std::memcpy(bytes_.get(), uncopied_.data(), size);
  uncopied_ = uncopied_.subspan(size);
  return size;
}

bool FileCall::execute() noexcept {
  try {
    perform();
  } catch (const std::bad_alloc&) {
    error = std::make_error_code(std::errc::not_enough_memory);
  }
  if (!std::exchange(and_sync_, false) || error) return true;
  kind_ = Kind::sync;
  return false;
}

void FileCall::check(int result) noexcept {
  if (result < 0) error = system_error(errno);
}

void FileCall::perform() {
  switch (kind_) {
    case Kind::open:
      return check(open_file());
    case Kind::rename:
      return check(::renameat(folder_, path_.c_str(), folder_, new_path_.c_str()));
    case Kind::remove:
      return remove();
    case Kind::create_folder:
      return check(::mkdirat(folder_, path_.c_str(), S_IRWXU));
    case Kind::list:
      return list();
    case Kind::sync_folder:
      return sync_folder();
    case Kind::read:
      return read();
    case Kind::write:
    case Kind::append:
      return write();
    case Kind::size: {
      struct stat status{};
      check(::fstat(file_, &status));
      number = static_cast<std::uint64_t>(status.st_size);
      return;
    }
    case Kind::truncate:
      return check(uninterrupted([&] { return ::ftruncate(file_, static_cast<off_t>(offset_)); }));
    case Kind::allocate: {
      const int code = offset_ == 0 ? 0 : ::posix_fallocate(file_, 0, static_cast<off_t>(offset_));
      if (code != 0) error = system_error(code);
      return;
    }
    case Kind::sync:
      return check(uninterrupted([&] { return ::fdatasync(file_); }));
  }
}

int FileCall::open_file() noexcept {
  opened = os::FileDescriptor(uninterrupted(
      [&] { return ::openat(folder_, path_.c_str(), flags_of(mode_) | always, permissions); }));
  if (!opened.valid()) return -1;
  struct stat status{};
  if (::fstat(opened.get(), &status) != 0) return -1;
  inode = {status.st_dev, status.st_ino};
  if (S_ISREG(status.st_mode)) return 0;
  errno = S_ISDIR(status.st_mode) ? EISDIR : EINVAL;
  return -1;
}

void FileCall::remove() noexcept {
  if (::unlinkat(folder_, path_.c_str(), 0) == 0) return;
  check(errno == EISDIR ? ::unlinkat(folder_, path_.c_str(), AT_REMOVEDIR) : -1);
}

void FileCall::list() {
  os::FileDescriptor descriptor(
      ::openat(folder_, path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!descriptor.valid()) return check(-1);
  const std::unique_ptr<DIR, CloseFolder> folder(::fdopendir(descriptor.get()));
  if (folder == nullptr) return check(-1);
  static_cast<void>(descriptor.release());
  errno = 0;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread uses this `folder`
  while (const dirent* const entry = ::readdir(folder.get())) {
    const std::string_view name = entry->d_name;
    if (name == "." || name == "..") continue;
    bool is_folder = entry->d_type == DT_DIR;
    if (entry->d_type == DT_UNKNOWN) {  // not every file system says so here
      struct stat status{};
      if (::fstatat(::dirfd(folder.get()), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0)
        is_folder = S_ISDIR(status.st_mode);
    }
    entries.push_back({std::string(name), is_folder});
    errno = 0;
  }
  if (errno != 0) return check(-1);
  std::ranges::sort(entries, {}, &FolderEntry::name);
}

void FileCall::sync_folder() noexcept {
  const os::FileDescriptor folder(
      ::openat(folder_, path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  check(folder.valid() ? uninterrupted([&] { return ::fsync(folder.get()); }) : -1);
}

void FileCall::read() noexcept {
  if (offset_ >= file_size_max) return;
  while (number < size_) {
    const auto at = static_cast<off_t>(offset_ + number);
    const ssize_t got =
        uninterrupted([&] { return ::pread(file_, bytes_.get() + number, size_ - number, at); });
    if (got < 0) return check(-1);
    if (got == 0) return;
    number += static_cast<std::uint64_t>(got);
  }
}

void FileCall::write() noexcept {
  for (std::size_t size = size_; size > 0 && !error; size = copy_next_slice()) write_slice(size);
}

void FileCall::write_slice(std::size_t size) noexcept {
  for (const std::uint64_t before = number; number - before < size;) {
    const iovec rest{bytes_.get() + (number - before), size - (number - before)};
    const auto at = static_cast<off_t>(offset_ + number);
    const ssize_t took = uninterrupted([&] {
      return kind_ == Kind::append ? append_to(file_, rest) : ::pwritev2(file_, &rest, 1, at, 0);
    });
    if (took < 0) return check(-1);
    number += static_cast<std::uint64_t>(took);
  }
}

}  // namespace piccolo::real
