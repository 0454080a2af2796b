#include "selection.hpp"

#include <fmt/format.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

#include "piccolo/os/image_paths.hpp"

namespace piccolo::bundle {
namespace {

using Path = std::filesystem::path;

bool matches(std::string pattern, const std::string& path, const sim::Project& project) {
  if (pattern.starts_with("./")) pattern.erase(0, 2);
  if (pattern.size() > 1 && pattern.ends_with('/')) pattern.pop_back();
  // The directories above the project have nothing to do with its files.
  for (Path each = path; each.has_relative_path(); each = each.parent_path()) {
    const bool has_own_name = !os::is_within(project.directory, each.native());
    const std::string in_root =
        project.contains(each.native()) ? each.lexically_relative(project.root) : each;
    for (const std::string& name : {each.native(), project.name_of(each), in_root,
                                    has_own_name ? each.filename().native() : std::string()}) {
      if (!name.empty() && fnmatch(pattern.c_str(), name.c_str(), 0) == 0) return true;
    }
  }
  return false;
}

// Also if a pattern names a link, and the file is its target or below that.
class Exclusions {
 public:
  Exclusions(const Bundle& bundle, const std::vector<std::string>& patterns)
      : project_(bundle.project) {
    for (const auto& [path, entry] : bundle.files.entries) {
      if (!entry || !S_ISLNK(entry->mode)) continue;
      for (const std::string& pattern : patterns) {
        if (!matches(pattern, path, project_)) continue;
        if (const auto target = os::current_tree()->resolve(path))
          targets_[pattern].insert(*target);
      }
    }
  }

  bool covers(const std::string& pattern, const std::string& path) const {
    const auto found = targets_.find(pattern);
    const auto has_path = [&path](const std::string& each) { return os::is_within(path, each); };
    return matches(pattern, path, project_) ||
           (found != targets_.end() && std::ranges::any_of(found->second, has_path));
  }

 private:
  const sim::Project& project_;
  std::map<std::string, std::set<std::string>> targets_;  // by pattern
};

class Privacy {
 public:
  Privacy(const Bundle& bundle, const std::vector<std::string>& search_path) : bundle_(bundle) {
    const char* const home = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets it
    std::error_code ignored;
    home_ = std::filesystem::weakly_canonical(home != nullptr ? home : "/", ignored);
    for (const std::string& each : search_path) {
      const Path directory = std::filesystem::weakly_canonical(each, ignored);
      const Path prefix = directory.parent_path();
      installations_.push_back(os::is_within(home_, prefix.native()) ? directory : prefix);
    }
  }

  // Outside the project: what other users of this machine cannot read, and the settings in $HOME.
  // The permissions in an image are for its own users.
  bool is_private(const std::string& path) const {
    if (bundle_.project.contains(path) || os::image_of_path(path)) return false;
    if ((mode_of(path) & S_IROTH) == 0) return true;
    const auto is_installed_in = [&path](const Path& each) {
      return os::is_within(path, each.native());
    };
    const auto installation = std::ranges::find_if(installations_, is_installed_in);
    const std::string open =
        installation != installations_.end() ? installation->native() : bundle_.project.directory;
    for (Path each = Path(path).parent_path(); !os::is_within(open, each.native());
         each = each.parent_path()) {
      if ((mode_of(each) & S_IXOTH) == 0) return true;
    }
    return installation == installations_.end() && home_ != "/" && path.starts_with(home_ + "/.");
  }

 private:
  std::uint32_t mode_of(const std::string& path) const {
    const auto found = bundle_.files.entries.find(path);
    return found == bundle_.files.entries.end() ? 0 : found->second.value_or(os::TreeEntry()).mode;
  }

  const Bundle& bundle_;
  std::string home_;
  std::vector<Path> installations_;  // ~/.pyenv for ~/.pyenv/shims
};

}  // namespace

Selected select_files(Bundle& bundle, const Selection& selection) {
  const Privacy privacy(bundle, selection.search_path);
  const Exclusions exclusions(bundle, selection.excluded);
  std::set<std::string> unused(selection.excluded.begin(), selection.excluded.end());
  Selected selected;
  for (const auto& [path, content] : bundle.files.contents) {
    const auto is_match = [&](const std::string& pattern) {
      return matches(pattern, path, bundle.project);
    };
    std::string_view reason = content.error == ENODATA ? "as in its own bundle" : "";
    if (content.error != 0 && reason.empty()) continue;
    for (const std::string& pattern : selection.excluded) {
      if (!exclusions.covers(pattern, path)) continue;
      reason = "excluded";
      unused.erase(pattern);
    }
    if (reason.empty() && privacy.is_private(path) &&
        std::ranges::none_of(selection.included, is_match)) {
      reason = "private";
      selected.left_private.push_back(path);
    }
    if (!reason.empty()) bundle.left_out.insert(path);
    selected.list +=
        reason.empty()
            ? fmt::format("{:>10}  {}\n", content.size, os::escape_field(path))
            : fmt::format("{:>10}  {} ({})\n", "left out", os::escape_field(path), reason);
  }
  for (const std::string& path : bundle.left_out) bundle.files.contents.erase(path);
  selected.unused_patterns.assign(unused.begin(), unused.end());
  return selected;
}

}  // namespace piccolo::bundle
