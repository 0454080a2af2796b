#include "private_files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/image_paths.hpp"
#include "secrets/secret_texts.hpp"

namespace piccolo::bundle {
namespace {

class GitFacts {
 public:
  struct File {
    bool is_committed = false;
    std::string ignored = {};  // the file or directory that a pattern matches
  };

  File of(const std::filesystem::path& path) {
    for (auto root = path.parent_path(); root.has_relative_path(); root = root.parent_path()) {
      if (std::error_code error; !std::filesystem::exists(root / ".git", error)) continue;
      if (roots_.insert(root).second) read(root);
      if (unread.contains(root)) return {};
      for (auto each = path; each != root; each = each.parent_path()) {
        if (ignored_.contains(each)) return {false, each};
      }
      return {committed_.contains(path)};
    }
    return {};
  }

  // Its directories are then not made by a build. Those can still have a `.gitkeep`.
  void add_source(const std::filesystem::path& path) {
    if (path.filename().native().starts_with('.')) return;
    for (auto each = path.parent_path(); directories_of_sources.insert(each).second;)
      each = each.parent_path();
  }

  std::set<std::string> unread;
  std::set<std::string> directories_of_sources;

 private:
  std::string ask(const std::filesystem::path& root, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(),
                     {"git", "--no-optional-locks", "-c", "core.fsmonitor=false"});
    os::CommandResult result;
    try {
      result = os::run(
          {.arguments = std::move(arguments), .directory = root, .errors = os::Command::discard});
    } catch (const std::system_error&) {
      result.status = -1;
    }
    if (result.status != 0) unread.insert(root);
    return std::move(result.output);
  }

  // `git status` is silent about files with `skip-worktree` or `assume-unchanged`, and about those
  // that a filter such as git-crypt has decrypted.
  void read(const std::filesystem::path& root) {
    const std::string separator(1, '\0');
    const std::string tracked = ask(root, {"ls-files", "-z", "-v", "--", ":(attr:!filter)"});
    for (const std::string_view line : sim::fields_between(tracked, separator)) {
      add_source(root / line.substr(2));
      if (line.starts_with("H ")) committed_.insert(root / line.substr(2));
    }
    const std::string status =
        ask(root, {"status", "--porcelain", "-z", "--no-renames", "--ignore-submodules",
                   "--untracked-files=all", "--ignored=matching"});
    for (std::string_view line : sim::fields_between(status, separator)) {
      if (line.ends_with('/')) line.remove_suffix(1);
      if (line.starts_with("!! "))
        ignored_.insert(root / line.substr(3));
      else
        committed_.erase(root / line.substr(3));
    }
  }

  std::set<std::string> roots_;
  std::set<std::string> ignored_;
  std::set<std::string> committed_;
};

enum class ContentKind : std::uint8_t { data, key, script, program };

// Code is listed, and not secrets, so that an unknown file stays private.
ContentKind kind_of_content(const std::filesystem::path& path, const os::TreeContent& content) {
  constexpr std::array<std::string_view, 6> binaries{".class", ".jar",  ".pyc",
                                                     ".dll",   ".wasm", ".beam"};
  constexpr std::array<std::string_view, 9> scripts{".js", ".mjs", ".cjs", ".ts", ".py",
                                                    ".rb", ".php", ".pm",  ".lua"};
  constexpr std::uint64_t examined_bytes_max = std::uint64_t{64} << 10U;
  const std::string extension = path.extension();
  if (std::ranges::count(binaries, extension) > 0) return ContentKind::program;
  if (std::ranges::count(scripts, extension) > 0) return ContentKind::script;
  std::string start(std::min(content.size, examined_bytes_max), '\0');
  std::ifstream(content.file, std::ios::binary).read(start.data(), std::ssize(start));
  if (start.starts_with("\177ELF")) return ContentKind::program;
  if (start.contains("PRIVATE KEY-----")) return ContentKind::key;
  return start.starts_with("#!") ? ContentKind::script : ContentKind::data;
}

// With a strict umask, all files are closed to others, so the mode of piccolo.toml is the measure.
bool is_closed_to_others(const std::filesystem::path& path, const Bundle& bundle) {
  const auto readers = [](const std::string& file) -> mode_t {
    struct stat status{};
    return (::stat(file.c_str(), &status) == 0 ? status.st_mode : ~mode_t{0}) & (S_IRGRP | S_IROTH);
  };
  const mode_t usual = readers(bundle.programs_file);
  for (auto each = path;
       each.has_relative_path() && !os::is_within(bundle.project.directory, each.native());
       each = each.parent_path()) {
    if ((usual & ~readers(each)) != 0) return true;
  }
  return false;
}

struct IgnoredFile {
  std::filesystem::path path;
  std::filesystem::path match;  // see `GitFacts::File::ignored`
  ContentKind kind = ContentKind::data;
};

// Git also ignores what was built or installed, which a replay needs. That is in directories full
// of code.
void add_ignored(std::vector<IgnoredFile> files,
                 const std::set<std::string>& directories_of_sources, const Bundle& bundle,
                 std::set<std::string>& to) {
  constexpr int scripts_min = 3;
  std::map<std::string, int> code;
  for (IgnoredFile& each : files) {
    // A pattern such as `dist/*` matches each entry of the directory.
    const std::string parent = each.match.parent_path();
    if (!directories_of_sources.contains(parent) &&
        !os::is_within(bundle.project.directory, parent))
      each.match = parent;
    if (each.kind == ContentKind::script) ++code[each.match];
    if (each.kind == ContentKind::program) code[each.match] += scripts_min;
  }
  for (const IgnoredFile& each : files) {
    if (code[each.match] < scripts_min) to.insert(each.path);
  }
}

}  // namespace

PrivateFiles private_files_in_project(const Bundle& bundle, std::string_view commands) {
  const std::vector<std::string_view> words =
      sim::fields_between(commands, " \t\r\n;&|<>()[]=,`'\"/:");
  GitFacts git;
  PrivateFiles found;
  std::vector<IgnoredFile> ignored;
  for (const auto& [name, content] : bundle.files.contents) {
    if (content.error != 0 || !bundle.project.contains(name) || os::image_of_path(name) ||
        name == bundle.programs_file)
      continue;
    const std::filesystem::path path = name;
    const GitFacts::File file = git.of(path);
    if (file.ignored.empty()) git.add_source(path);
    if (file.is_committed) continue;
    ContentKind kind = kind_of_content(path, content);
    if (kind == ContentKind::key ||
        (kind != ContentKind::program && is_closed_to_others(path, bundle)))
      found.paths.insert(path);
    if (kind == ContentKind::script && std::ranges::count(words, path.filename().native()) > 0)
      kind = ContentKind::program;
    // If Git ignores the whole project, that says nothing about one file.
    if (!file.ignored.empty() && !os::is_within(bundle.project.directory, file.ignored))
      ignored.push_back({path, file.ignored, kind});
  }
  add_ignored(std::move(ignored), git.directories_of_sources, bundle, found.paths);
  found.unread_repositories = std::move(git.unread);
  return found;
}

}  // namespace piccolo::bundle
