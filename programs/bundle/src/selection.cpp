#include "selection.hpp"

#include <fmt/format.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "piccolo/os/image_paths.hpp"
#include "private_files.hpp"
#include "secret_files.hpp"
#include "secret_keys.hpp"
#include "secrets/masking.hpp"
#include "secrets/secret_texts.hpp"
#include "secrets/settings.hpp"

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

// Files that are no source of secrets, but have a copy of one.
class SecretCopies {
 public:
  SecretCopies(const Bundle& bundle, const Selection& selection)
      : project_(bundle.project), selection_(selection) {
    for (const sim::Secret& each : sim::known_secrets()) {
      if (each.source.file.empty() || is_included(each, selection, project_)) continue;
      if (auto text = programs::read_secret_file(each.source.file))
        sources_.emplace(std::move(*text), each.name);
    }
  }

  // The name of the secret, or empty. Installed files and images have the values of settings by
  // coincidence, so there only the copy of a whole file counts.
  std::string secret_in(const std::string& path, const os::TreeContent& content) const {
    if (sim::secret_texts().empty()) return {};
    const bool is_installed =
        os::image_of_path(path) || (os::is_within(path, "/usr") && !project_.contains(path));
    const auto has_size = [&](const auto& each) { return each.first.size() == content.size; };
    if (is_installed && std::ranges::none_of(sources_, has_size)) return {};
    std::string text(content.size, '\0');
    std::ifstream(content.file, std::ios::binary).read(text.data(), std::ssize(text));
    if (const auto copied = sources_.find(text); copied != sources_.end()) return copied->second;
    if (is_installed) return {};
    for (const sim::SecretMatch& match : sim::find_secrets(text)) {
      const sim::Secret& secret = sim::known_secrets()[match.found->secret];
      if (match.found->kind == sim::SecretText::Kind::value &&
          (secret.is_declared || !sim::is_word_or_number(match.found->text)) &&
          !sim::looks_like_setting(secret) && !is_included(secret, selection_, project_))
        return secret.name;
    }
    return {};
  }

 private:
  const sim::Project& project_;
  const Selection& selection_;
  std::map<std::string, std::string> sources_;  // the name of a secret, by the content of its file
};

}  // namespace

bool is_included(const sim::Secret& secret, const Selection& selection,
                 const sim::Project& project) {
  const auto is_match = [&](const std::string& pattern) {
    return pattern == secret.name ||
           (!secret.source.file.empty() && matches(pattern, secret.source.file, project));
  };
  return std::ranges::any_of(selection.included, is_match) ||
         (secret.is_in_bundle && selection.keeps_inherited_secrets &&
          std::ranges::none_of(selection.excluded, is_match));
}

Selected select_files(Bundle& bundle, const Selection& selection) {
  const Privacy privacy(bundle, selection.search_path);
  const Exclusions exclusions(bundle, selection.excluded);
  const SecretCopies copies(bundle, selection);
  std::set<std::string> unused(selection.excluded.begin(), selection.excluded.end());
  const PrivateFiles own = private_files_in_project(bundle, selection.commands);
  // An overlay can supply what the other bundle has left out. The path of such a file in the bundle
  // need not exist on this machine, so Git and the file's mode cannot tell that it is private.
  std::set<std::string> unshared = own.paths;
  unshared.insert(selection.left_out_before.begin(), selection.left_out_before.end());
  Selected selected;
  selected.unread_repositories = own.unread_repositories;
  for (const auto& [path, content] : bundle.files.contents) {
    const auto is_match = [&](const std::string& pattern) {
      return matches(pattern, path, bundle.project);
    };
    std::string reason = content.error == ENODATA ? "as in its own bundle" : "";
    if (content.error != 0 && reason.empty()) continue;
    for (const std::string& pattern : selection.excluded) {
      if (!exclusions.covers(pattern, path)) continue;
      reason = "excluded";
      unused.erase(pattern);
    }
    const auto is_in_file = [&](const sim::Secret& each) {
      return each.source.variable.empty() && each.source.file == path &&
             is_included(each, selection, bundle.project);
    };
    if (reason.empty() && std::ranges::none_of(selection.included, is_match) &&
        std::ranges::none_of(sim::known_secrets(), is_in_file)) {
      if (selection.inherited.contains(path)) {
        if (holds_secrets(path)) selected.kept_secret.push_back(path);
      } else if (privacy.is_private(path) || (unshared.contains(path) && !holds_secrets(path) &&
                                              copies.secret_in(path, content).empty())) {
        reason = "private";
        selected.left_private.push_back(path);
      } else if (holds_secrets(path)) {
        reason = "secret";
        selected.left_secret.push_back(path);
      } else if (const std::string name = copies.secret_in(path, content); !name.empty()) {
        reason = "has the secret " + name;
        selected.left_secret.push_back(path);
      }
    }
    if (!reason.empty()) bundle.left_out.insert(path);
    selected.list +=
        reason.empty()
            ? fmt::format("{:>10}  {}\n", content.size, os::escape_field(path))
            : fmt::format("{:>10}  {} ({})\n", "left out", os::escape_field(path), reason);
  }
  for (const std::string& path : bundle.left_out) bundle.files.contents.erase(path);
  // A name that the index does not know is absent too.
  std::erase_if(bundle.files.entries, [](const auto& each) {
    return !each.second && !sim::find_secrets(each.first).empty();
  });
  selected.unused_patterns.assign(unused.begin(), unused.end());
  return selected;
}

std::set<std::string> withheld_files(Bundle bundle, Selection selection) {
  selection.included.clear();
  selection.inherited.clear();
  selection.keeps_inherited_secrets = false;
  select_files(bundle, selection);
  return std::move(bundle.left_out);
}

}  // namespace piccolo::bundle
