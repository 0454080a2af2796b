#include "certs/certs_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "piccolo/os/file_replacement.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/small_file.hpp"

namespace piccolo::cli {
namespace {

[[noreturn]] void refuse_output(const std::string& path, int code) {
  throw sim::UsageError(fmt::format("cannot write {}: {}; name a writable directory with --output",
                                    path, std::generic_category().message(code)));
}

}  // namespace

CertsDirectory::CertsDirectory(std::string path) : path_(std::move(path)) {
  if (::mkdir(path_.c_str(), S_IRWXU) != 0 && errno != EEXIST) refuse_output(path_, errno);
  lock_ = os::FileDescriptor(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock_.valid()) refuse_output(path_, errno);
  // Waits for another `piccolo certs`. Some network file systems have no such locks.
  static_cast<void>(::flock(lock_.get(), LOCK_EX));
}

std::string CertsDirectory::path_of(const std::string& name) const {
  return (std::filesystem::path(path_) / name).string();
}

std::optional<tls::detail::PemFile> CertsDirectory::find(const std::string& name) const {
  const std::string path = path_of(name);
  auto text = read_small_file(path, "run this as the owner of the file");
  if (text) return tls::detail::PemFile{path, *std::move(text)};
  std::error_code ignored;
  if (!std::filesystem::is_symlink(path, ignored)) return std::nullopt;
  throw sim::UsageError(fmt::format("{} is a link to a missing file; restore or remove it", path));
}

tls::detail::PemFile CertsDirectory::key(const std::string& name) {
  if (auto found = find(name)) return *std::move(found);
  auto created = tls::detail::create_key();
  if (!created) throw sim::UsageError(created.error());
  changes_.push_back({{path_of(name), *std::move(created)}, true});
  return changes_.back().file;
}

tls::detail::PemFile CertsDirectory::put(const std::string& name, std::string certificate) {
  changes_.push_back({{path_of(name), std::move(certificate)}, false});
  return changes_.back().file;
}

void CertsDirectory::save() const {
  for (const auto& [file, is_key] : changes_) {
    try {
      os::FileReplacement replacement(file.name,
                                      {.mode = is_key ? 0600U : 0644U, .is_exclusive = true});
      replacement.write(file.text);
      replacement.commit();
    } catch (const std::system_error& error) {
      refuse_output(file.name, error.code().value());
    }
  }
}

}  // namespace piccolo::cli
