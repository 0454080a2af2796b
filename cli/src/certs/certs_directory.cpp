#include "certs/certs_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "piccolo/sim/usage.hpp"
#include "settings/small_file.hpp"

namespace piccolo::cli {
namespace {

[[noreturn]] void refuse_output(const std::string& path, int code) {
  throw sim::UsageError(fmt::format("cannot write {}: {}; name a writable directory with --output",
                                    path, std::generic_category().message(code)));
}

// Returns 0 or an errno.
int write_new_file(const std::string& path, std::string_view text, mode_t mode) {
  static_cast<void>(::unlink(path.c_str()));  // left by a command that was interrupted
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0) return errno;
  ssize_t written = 0;
  while (!text.empty() && (written = ::write(file, text.data(), text.size())) > 0) {
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  const int code = written < 0 || ::fsync(file) != 0 ? errno : 0;
  ::close(file);
  return code;
}

}  // namespace

CertsDirectory::CertsDirectory(std::string path) : path_(std::move(path)) {
  if (::mkdir(path_.c_str(), S_IRWXU) != 0 && errno != EEXIST) refuse_output(path_, errno);
  descriptor_ = ::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor_ < 0) refuse_output(path_, errno);
  // Waits for another `piccolo certs`. Some network file systems have no such locks.
  static_cast<void>(::flock(descriptor_, LOCK_EX));
}

CertsDirectory::~CertsDirectory() { ::close(descriptor_); }

std::string CertsDirectory::path_of(const std::string& name) const {
  return (std::filesystem::path(path_) / name).string();
}

std::optional<store::PemFile> CertsDirectory::find(const std::string& name) const {
  const std::string path = path_of(name);
  auto text = read_small_file(path, "run this as the owner of the file");
  if (text) return store::PemFile{path, *std::move(text)};
  std::error_code ignored;
  if (!std::filesystem::is_symlink(path, ignored)) return std::nullopt;
  throw sim::UsageError(fmt::format("{} is a link to a missing file; restore or remove it", path));
}

store::PemFile CertsDirectory::key(const std::string& name) {
  if (auto found = find(name)) return *std::move(found);
  auto created = store::create_key();
  if (!created) throw sim::UsageError(created.error());
  changes_.push_back({{path_of(name), *std::move(created)}, true});
  return changes_.back().file;
}

store::PemFile CertsDirectory::put(const std::string& name, std::string certificate) {
  changes_.push_back({{path_of(name), std::move(certificate)}, false});
  return changes_.back().file;
}

void CertsDirectory::save() const {
  for (const auto& [file, is_key] : changes_) {
    const std::string part = file.name + ".part";
    int code = write_new_file(part, file.text, is_key ? 0600 : 0644);
    if (code == 0 && std::rename(part.c_str(), file.name.c_str()) != 0) code = errno;
    if (code == 0 && ::fsync(descriptor_) != 0) code = errno;
    if (code == 0) continue;
    static_cast<void>(::unlink(part.c_str()));
    refuse_output(file.name, code);
  }
}

}  // namespace piccolo::cli
