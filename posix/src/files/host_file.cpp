#include "files/host_file.hpp"

#include <unistd.h>

namespace piccolo::posix {
namespace {

std::int64_t result_of(std::int64_t result) noexcept { return result < 0 ? -errno : result; }

}  // namespace

FilePtr HostFile::open(const Disk& disk, const std::string& path, int flags, int& error) {
  // Without O_NONBLOCK, opening a named pipe would wait for its other end.
  const int descriptor =
      ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | (flags & O_NOFOLLOW));
  struct stat found{};
  if (descriptor < 0 || ::fstat(descriptor, &found) != 0) {
    error = errno;
    return nullptr;
  }
  FilePtr file(new HostFile(descriptor, flags, path, disk.old_files()));
  if (S_ISREG(found.st_mode)) return file;
  error = EACCES;  // a device or a pipe of the real machine
  return nullptr;
}

HostFile::~HostFile() { ::close(descriptor_); }

const OldFile* HostFile::copy() const {
  const auto found = old_files_->find(path_);
  return found == old_files_->end() ? nullptr : &found->second;
}

std::int64_t HostFile::read(std::span<std::byte> into) {
  const std::int64_t got = read_at(position_, into);
  if (got > 0) position_ += static_cast<std::uint64_t>(got);
  return got;
}

std::int64_t HostFile::read_at(std::uint64_t offset, std::span<std::byte> into) {
  if (const OldFile* const old = copy()) return static_cast<std::int64_t>(old->read(offset, into));
  return result_of(::pread(descriptor_, into.data(), into.size(), static_cast<off_t>(offset)));
}

std::int64_t HostFile::seek(std::int64_t offset, int from) {
  const OldFile* const old = copy();
  if (from == SEEK_CUR || (from == SEEK_END && old != nullptr)) {
    const std::uint64_t base = from == SEEK_CUR ? position_ : old->entry->size;
    if (__builtin_add_overflow(base, offset, &offset)) return -EINVAL;
    from = SEEK_SET;
  }
  const std::int64_t position = result_of(::lseek(descriptor_, offset, from));
  if (position >= 0) position_ = static_cast<std::uint64_t>(position);
  return position;
}

std::int64_t HostFile::status(struct stat& into) const {
  if (const OldFile* const old = copy()) {
    describe(*old->entry, into);
    return 0;
  }
  const std::int64_t result = result_of(::fstat(descriptor_, &into));
  hide_access_time(into);
  return result;
}

}  // namespace piccolo::posix
