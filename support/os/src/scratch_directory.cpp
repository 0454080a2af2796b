#include "piccolo/os/scratch_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <system_error>

#include "piccolo/core/assert.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

// Empty if there is none.
std::filesystem::path place_for_scratch() {
  const char* const own = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  for (const char* const each : {own != nullptr ? own : "", "/tmp", "/var/tmp", "/dev/shm"}) {
    struct statvfs mount{};
    if (each[0] == '/' && ::access(each, W_OK | X_OK) == 0 && ::statvfs(each, &mount) == 0 &&
        (mount.f_flag & ST_NOEXEC) == 0)
      return each;
  }
  return {};
}

// Fails unless it belongs to this user.
FileDescriptor open_own_directory(const std::string& path, struct stat& status) {
  FileDescriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!directory.valid() || ::fstat(directory.get(), &status) != 0) return {};
  if (status.st_uid == ::geteuid()) return directory;
  errno = EACCES;
  return {};
}

void remove_abandoned(const std::filesystem::path& place) {
  constexpr std::time_t unlocked_max = 60;  // seconds; a new one is not locked at once
  std::error_code error;
  for (std::filesystem::directory_iterator each(place, error), end; each != end && !error;
       each.increment(error)) {
    if (!each->path().filename().native().starts_with(ScratchDirectory::name_prefix)) continue;
    struct stat status{};
    const FileDescriptor directory = open_own_directory(each->path(), status);
    std::error_code ignored;
    if (directory.valid() && std::time(nullptr) - status.st_mtim.tv_sec > unlocked_max &&
        ::flock(directory.get(), LOCK_EX | LOCK_NB) == 0)
      std::filesystem::remove_all(each->path(), ignored);
  }
}

std::string random_scratch_name() {
  std::uint64_t number = 0;
  if (::getrandom(&number, sizeof number, 0) < 0) throw_errno("getrandom");
  return fmt::format("{}{:016x}", ScratchDirectory::name_prefix, number);
}

}  // namespace

ScratchDirectory::ScratchDirectory() : owner_(::getpid()) {}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  if (::getpid() == owner_ && !path_.empty()) std::filesystem::remove_all(path_, ignored);
}

const std::string& ScratchDirectory::path() {
  if (!path_.empty()) return path_;
  PICCOLO_ASSERT(::getpid() == owner_, "a fork would create the directory, and its lock would end");
  const std::filesystem::path place = place_for_scratch();
  if (place.empty()) {
    throw std::system_error(EACCES, std::generic_category(),
                            "no temporary directory is writable and allows execution; set TMPDIR");
  }
  const std::string path = place / random_scratch_name();
  if (::mkdir(path.c_str(), 0700) != 0) throw_errno(path);
  struct stat status{};
  lock_ = open_own_directory(path, status);
  // If standard output is closed, it would have its number.
  if (lock_.valid() && lock_.get() <= STDERR_FILENO)
    lock_ = FileDescriptor(::fcntl(lock_.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  if (!lock_.valid()) throw_errno(path);
  again_if_interrupted([this] { return ::flock(lock_.get(), LOCK_SH); });
  remove_abandoned(place);
  return path_ = path;
}

}  // namespace piccolo::os
