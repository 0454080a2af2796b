#include "fs/wildcards.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

namespace piccolo::posix {
namespace {

// fnmatch(3) has more special characters, which must stand for themselves here.
bool matches_name(const std::string& pattern, const std::string& name) {
  std::string escaped;
  for (const char c : pattern) {
    if (c == '[' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return ::fnmatch(escaped.c_str(), name.c_str(), FNM_PERIOD) == 0;
}

class Expansion {
 public:
  using Paths = std::vector<std::filesystem::path>;

  Expansion(const Caller& caller, DentryPtr start) : caller_(caller), start_(std::move(start)) {}

  bool is_too_large() const noexcept { return names_seen_ > names_max; }

  // Symbolic links are not followed, because they can form a cycle.
  Paths with_subdirectories(Paths directories) {
    std::set<std::filesystem::path> seen(directories.begin(), directories.end());
    for (std::size_t at = 0; at < directories.size(); ++at) {
      for (const DirectoryEntry& entry : entries_of(directories[at])) {
        if (entry.type != S_IFDIR || entry.name.starts_with('.')) continue;
        std::filesystem::path child = directories[at] / entry.name;
        if (seen.insert(child).second) directories.push_back(std::move(child));
      }
    }
    return directories;
  }

  Paths children(const Paths& directories, const std::string& pattern) {
    Paths found;
    for (const std::filesystem::path& directory : directories) {
      if (!has_wildcard(pattern)) {
        found.push_back(directory / pattern);
        continue;
      }
      for (const DirectoryEntry& entry : entries_of(directory)) {
        if (matches_name(pattern, entry.name)) found.push_back(directory / entry.name);
      }
    }
    return found;
  }

 private:
  static constexpr std::size_t names_max = 100'000;

  // `**/*.xml` looks into each directory twice, but its names count once.
  const std::vector<DirectoryEntry>& entries_of(const std::filesystem::path& path) {
    const auto [place, is_new] = listings_.try_emplace(path.native());
    std::vector<DirectoryEntry>& entries = place->second;
    if (!is_new || is_too_large()) return entries;
    const OrErrno<DentryPtr> directory = resolve(caller_, start_, (path / ".").native());
    if (!directory) return entries;
    entries = (*directory)->inode().list(caller_);
    for (const auto& [name, root] : (*directory)->mounts)
      entries.push_back({name, 0, root->type()});
    names_seen_ += entries.size();
    return entries;
  }

  const Caller& caller_;
  DentryPtr start_;
  std::map<std::string, std::vector<DirectoryEntry>> listings_;
  std::size_t names_seen_ = 0;
};

}  // namespace

bool has_wildcard(std::string_view path) noexcept {
  return path.find_first_of("*?") != std::string_view::npos;
}

OrErrno<std::vector<std::string>> expand_wildcards(const Caller& caller, const DentryPtr& start,
                                                   std::string_view pattern) {
  Expansion expansion(caller, start);
  Expansion::Paths paths(1);
  std::filesystem::path names(pattern);
  if (names.filename() == "**") names /= "*";
  for (const std::filesystem::path& name : names) {
    paths = name == "**" ? expansion.with_subdirectories(std::move(paths))
                         : expansion.children(paths, name.native());
  }
  if (expansion.is_too_large()) return std::unexpected(-E2BIG);
  std::vector<std::string> found(paths.begin(), paths.end());
  std::ranges::sort(found);
  found.erase(std::ranges::unique(found).begin(), found.end());
  return found;
}

}  // namespace piccolo::posix
