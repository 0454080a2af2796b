#include "bundle_tree.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "archive_file.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/sim/shell.hpp"

namespace piccolo::bundle {
namespace {

std::string parent_of(const std::string& path) { return std::filesystem::path(path).parent_path(); }

// "`a`, `b`, `c` and 2 more"
std::string some_of(const std::vector<std::string>& paths) {
  constexpr std::size_t shown = 3;
  std::string text;
  for (std::size_t at = 0; at < std::min(paths.size(), shown); ++at)
    text += fmt::format("{}`{}`", at == 0 ? "" : ", ", one_line(paths[at]));
  return paths.size() > shown ? fmt::format("{} and {} more", text, paths.size() - shown) : text;
}

}  // namespace

BundleTree::BundleTree(std::string file, os::BaseTreePtr machine)
    : file_(std::move(file)),
      machine_(std::move(machine)),
      bundle_(read_bundle(file_, extracted_)) {}

void BundleTree::add(Overlay overlay) {
  if (overlay.source.empty()) return removed_.push_back(std::move(overlay.target));
  overlays_.insert(overlays_.begin(), std::move(overlay));
}

bool BundleTree::is_removed(const std::string& path) const {
  return std::ranges::any_of(
      removed_, [&path](const std::string& each) { return os::is_within(path, each); });
}

std::optional<std::string> BundleTree::overlaid_image(const std::string& image) const {
  for (const Overlay& each : overlays_) {
    if (!os::is_within(image, each.target) && !image.starts_with(each.target + ':')) continue;
    std::string real = each.source + image.substr(each.target.size());
    const std::string without_tag = real.substr(0, real.find(':', each.source.size()));
    if (machine_->find(real) || machine_->find(without_tag)) return real;
  }
  return std::nullopt;
}

std::optional<std::string> BundleTree::in_overlaid_image(const std::string& path) const {
  const std::optional<std::string> image = os::image_of_path(path);
  const std::optional<std::string> newer = image ? overlaid_image(*image) : std::nullopt;
  if (!newer) return std::nullopt;
  const std::size_t inside = std::min(path.find('/', os::images_directory.size() + 1), path.size());
  return parent_of(os::image_root(*newer)) + path.substr(inside);
}

std::optional<std::string> BundleTree::overlaid(const std::string& path) const {
  if (std::optional<std::string> real = in_overlaid_image(path)) return real;
  for (const Overlay& each : overlays_) {
    if (!os::is_within(path, each.target)) continue;
    std::string real = each.source;
    if (path != each.target)
      real = os::path_in(real, path.substr(os::path_in(each.target, "").size()));
    if (machine_->find(real)) return real;
  }
  return std::nullopt;
}

// A listing also says which names do not exist.
bool BundleTree::is_known(const std::string& path) const {
  if (bundle_.files.entries.contains(path) || is_removed(path)) return true;
  const auto listing = bundle_.files.listings.find(parent_of(path));
  return listing != bundle_.files.listings.end() &&
         !std::ranges::binary_search(listing->second, path.substr(path.rfind('/') + 1), {},
                                     &os::TreeName::name);
}

bool BundleTree::may_use_machine(const std::string& path) const {
  if (overlays_.empty() || bundle_.left_out.contains(path)) return false;
  if (const std::optional<std::string> image = os::image_of_path(path))
    return !image->starts_with('/') && machine_->find(path);
  if (!os::is_within(path, "/usr")) return false;
  if (machine_->resolve(parent_of(path)) != parent_of(path))
    return false;  // a link could leave /usr
  const std::optional<os::TreeEntry> entry = machine_->find(path);
  return entry && (entry->mode & S_IROTH) != 0;
}

std::optional<os::TreeEntry> BundleTree::find(const std::string& path) const {
  if (is_removed(path)) return std::nullopt;
  if (const auto real = overlaid(path)) return machine_->find(*real);
  const auto found = bundle_.files.entries.find(path);
  if (found != bundle_.files.entries.end() && found->second) return found->second;
  if (std::ranges::any_of(overlays_,
                          [&](const Overlay& each) { return os::is_within(each.target, path); }))
    return os::TreeEntry{S_IFDIR | 0755};
  return !is_known(path) && may_use_machine(path) ? machine_->find(path) : std::nullopt;
}

std::vector<os::TreeName> BundleTree::list(const std::string& directory) const {
  if (const auto real = in_overlaid_image(directory)) return machine_->list(*real);
  std::map<std::string, std::uint32_t> types;
  const auto add_all = [&types](const std::vector<os::TreeName>& names) {
    for (const os::TreeName& each : names) types[each.name] = each.type;
  };
  if (const auto known = bundle_.files.listings.find(directory);
      known != bundle_.files.listings.end()) {
    add_all(known->second);
  } else {
    if (may_use_machine(directory)) add_all(machine_->list(directory));
    const std::string prefix = os::path_in(directory, "");
    for (auto each = bundle_.files.entries.lower_bound(prefix);
         each != bundle_.files.entries.end() && each->first.starts_with(prefix); ++each) {
      const std::string name = each->first.substr(prefix.size());
      const std::optional<os::TreeEntry>& entry = each->second;
      if (entry && !name.empty() && !name.contains('/')) types[name] = entry->mode & S_IFMT;
    }
  }
  if (const auto real = overlaid(directory)) add_all(machine_->list(*real));
  for (const Overlay& each : overlays_) {
    const auto entry = each.target != "/" && parent_of(each.target) == directory ? find(each.target)
                                                                                 : std::nullopt;
    if (entry) types[each.target.substr(each.target.rfind('/') + 1)] = entry->mode & S_IFMT;
  }
  std::vector<os::TreeName> names;
  names.reserve(types.size());
  for (const auto& [name, type] : types) {
    if (!is_removed(os::path_in(directory, name))) names.push_back({name, type});
  }
  return names;
}

std::uint32_t BundleTree::count_subdirectories(const std::string& directory) const {
  const auto known = bundle_.files.subdirectories.find(directory);
  const std::uint32_t listed = BaseTree::count_subdirectories(directory);
  if (known == bundle_.files.subdirectories.end() || in_overlaid_image(directory)) return listed;
  return std::max(known->second, listed);
}

os::TreeContent BundleTree::content(const std::string& path) const {
  if (const auto real = overlaid(path)) return machine_->content(*real);
  const auto found = bundle_.files.contents.find(path);
  if (found != bundle_.files.contents.end()) return found->second;
  return may_use_machine(path) ? machine_->content(path) : os::TreeContent{.error = ENODATA};
}

sim::MissingInputs BundleTree::missing_inputs(const os::TreeIndex& asked) const {
  std::vector<std::string> lacking;
  std::vector<std::string> borrowed;
  std::vector<std::string> unknown;
  for (const auto& [path, content] : asked.contents) {
    if (content.error == ENODATA) lacking.push_back(path);
    if (content.error == 0 && !bundle_.files.contents.contains(path) && !overlaid(path))
      borrowed.push_back(path);
  }
  for (const auto& [path, entry] : asked.entries) {
    const bool was_searched =
        !overlays_.empty() && (os::is_within(path, "/usr") || overlaid(parent_of(path)));
    if (entry || is_known(path) || was_searched) continue;
    (bundle_.files.listings.contains(parent_of(path)) ? lacking : unknown).push_back(path);
  }
  std::string text;
  if (!lacking.empty()) {
    text += fmt::format(
        "warning: the bundle lacks {}, which a program needs; supply each as in `--with {}`\n",
        some_of(lacking), one_line(sim::shell_word("FILE:" + lacking.front())));
  }
  if (!borrowed.empty())
    text +=
        fmt::format("warning: the bundle lacks {}; this machine's were used\n", some_of(borrowed));
  if (!unknown.empty()) {
    text += fmt::format(
        "warning: the bundle does not say whether {} exist{}; programs did not find {}\n",
        some_of(unknown), unknown.size() == 1 ? "s" : "", unknown.size() == 1 ? "it" : "them");
  }
  return {std::move(text), !lacking.empty()};
}

std::string BundleTree::kept_files() const {
  const sim::Project& project = bundle_.project;
  // A directory with only the changed files lacks the others on purpose.
  const auto is_whole = [&](const Overlay& each) {
    return (project.contains(each.target) && !os::is_within(project.directory, each.target)) ||
           machine_->find(os::path_in(each.source, ".git")) || bundle_.programs_file.empty() ||
           (os::is_within(bundle_.programs_file, each.target) && overlaid(bundle_.programs_file));
  };
  std::set<std::string> paths;
  for (const auto& [path, entry] : bundle_.files.entries) {
    if (entry) paths.insert(path);
  }
  for (const auto& [directory, names] : bundle_.files.listings) {
    for (const os::TreeName& each : names) paths.insert(os::path_in(directory, each.name));
  }
  std::vector<std::string> kept;
  for (const std::string& path : paths) {
    if (!project.contains(path) || path.contains("/.git/") || path.ends_with("/.git") ||
        bundle_.left_out.contains(path) || is_removed(path))
      continue;
    const auto covers = [&](const Overlay& each) {
      return os::is_within(path, each.target) && is_whole(each);
    };
    if (std::ranges::any_of(overlays_, covers) && !overlaid(path) && overlaid(parent_of(path)))
      kept.push_back(path);
  }
  if (kept.empty()) return {};
  return fmt::format(
      "warning: the new code lacks {}, so the bundle's {} used; remove each that was deleted, as "
      "in `--with {}`\n",
      some_of(kept), kept.size() == 1 ? "is" : "are",
      one_line(sim::shell_word(":" + kept.front())));
}

}  // namespace piccolo::bundle
