#include "calls/paths.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <filesystem>

#include "calls/process_files.hpp"
#include "files/host_file.hpp"
#include "files/text_file.hpp"

namespace piccolo::posix {

std::expected<std::string, std::int64_t> path_at(const Call& call, int folder, std::uint64_t name) {
  const auto text = call.text(name);
  return text ? path_at(call, folder, *text) : std::unexpected(-EFAULT);
}

std::expected<std::string, std::int64_t> path_at(const Call& call, int folder,
                                                 const std::string& name) {
  if (name.empty()) return std::unexpected(-ENOENT);
  std::filesystem::path base = call.process.folder;
  if (name.front() != '/' && folder != AT_FDCWD) {
    const File* const from = call.process.files.find(folder);
    if (from == nullptr) return std::unexpected(-EBADF);
    if (from->folder() == nullptr) return std::unexpected(-ENOTDIR);
    base = *from->folder();
  }
  std::string path = (base / name).lexically_normal();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  if (call.process.is_linking()) call.process.linked_files.push_back(path);
  if (path == "/proc/self/exe") {  // without links, or `$ORIGIN` would be the directory of the link
    std::error_code error;
    const std::string real = std::filesystem::canonical(call.process.started_with.path, error);
    return error ? call.process.started_with.path : real;
  }
  if (is_process_file(path)) return path;
  if (path.starts_with("/proc/") || path.starts_with("/sys/")) return std::unexpected(-ENOENT);
  return path;
}

std::int64_t status_of(const Process& process, const std::string& path, int flags,
                       struct stat& into) {
  if (const DiskEntryPtr entry = process.disk.find(path)) {
    describe(*entry, into);
    return 0;
  }
  if (const FilePtr text = open_text_file(path)) return text->status(into);
  if (const FilePtr own = open_process_file(process, path)) return own->status(into);
  int error = ENOENT;
  if (process.disk.is_real(path)) {
    error = ::fstatat(AT_FDCWD, path.c_str(), &into, flags & AT_SYMLINK_NOFOLLOW) == 0 ? 0 : errno;
    hide_access_time(into);
  }
  if (error == 0) return 0;
  const DiskEntryPtr above = process.disk.find(std::filesystem::path(path).parent_path());
  return above != nullptr && !above->is_folder ? -ENOTDIR : -error;
}

std::int64_t check_folder_of(const Process& process, const std::string& path) {
  struct stat above{};
  const std::int64_t found =
      status_of(process, std::filesystem::path(path).parent_path(), 0, above);
  if (found < 0) return found;
  return S_ISDIR(above.st_mode) ? 0 : -ENOTDIR;
}

}  // namespace piccolo::posix
