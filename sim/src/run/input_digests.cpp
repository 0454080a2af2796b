#include "run/input_digests.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "faults/stable_sort.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "run/file_digest.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::sim {
namespace {

using Digests = std::map<std::string, std::string>;

// What a run has learned of a path.
enum class InputUse : std::uint8_t { content, listing, status };

constexpr std::string_view status_prefix = "status:";
constexpr std::string_view all_below = "**";
constexpr std::string_view image_prefix = "image(";

std::string text_digest(std::string_view prefix, std::string_view text) {
  return fmt::format("{}{:016x}", prefix, checksum(std::as_bytes(std::span(text)), 0));
}

// Nothing if it does not exist. Empty for a file that a bundle has left out.
std::optional<std::string> plain_digest_in(const os::BaseTree& tree, const std::string& path,
                                           InputUse use) {
  const std::filesystem::path place(path);
  const std::optional<std::string> parent = tree.resolve(place.parent_path());
  if (use == InputUse::status) {
    const auto entry =
        parent ? tree.find(os::path_in(*parent, place.filename().native())) : std::nullopt;
    if (!entry) return std::nullopt;
    return text_digest(status_prefix, fmt::format("{} {} {}", entry->mode & S_IFMT, entry->size,
                                                  entry->link_target));
  }
  const std::optional<std::string> resolved = tree.resolve(path);
  if (!resolved) return std::nullopt;
  if (use == InputUse::content) {
    const os::TreeContent content = tree.content(*resolved);
    if (content.error == ENODATA) return "";
    return content.error == 0 ? file_digest(content.file) : "unreadable";
  }
  std::string names;
  for (const os::TreeName& each : tree.list(*resolved))
    names += fmt::format("{} {}/", each.type, each.name);
  return text_digest("xxh3:", names);
}

// In an image, the permissions and the owner count too.
std::optional<std::string> digest_in(const os::BaseTree& tree, const std::string& path,
                                     InputUse use) {
  std::optional<std::string> digest = plain_digest_in(tree, path, use);
  if (!digest || digest->empty() || !os::image_of_path(path)) return digest;
  const std::filesystem::path place(path);
  const std::string parent = tree.resolve(place.parent_path()).value_or("/");
  const os::TreeEntry entry =
      tree.find(os::path_in(parent, place.filename().native())).value_or(os::TreeEntry());
  return text_digest(use == InputUse::status ? status_prefix : "xxh3:",
                     fmt::format("{} {} {} {}", *digest, entry.mode, entry.user, entry.group));
}

// Without the directories that only lead to others, unless they belong to a user of an image.
std::set<std::pair<std::string, InputUse>> inputs_in(const os::TreeIndex& read,
                                                     const Project& project) {
  std::set<std::pair<std::string, InputUse>> inputs;
  std::set<std::string> parents;
  // Repro files of all releases have only the status of a secret file, even as a part of the
  // `xxh3:` digest of a whole directory, so a replay needs this rule too.
  for (const auto& [path, content] : read.contents)
    inputs.emplace(path, is_secret_file(path) ? InputUse::status : InputUse::content);
  for (const auto& [path, names] : read.listings) inputs.emplace(path, InputUse::listing);
  for (const auto& [path, entry] : read.entries) {
    if (entry) parents.insert(path.substr(0, path.rfind('/')));
  }
  for (const auto& [path, entry] : read.entries) {
    if (entry && !read.contents.contains(path) && !read.listings.contains(path) &&
        (!parents.contains(path) || entry->user != 0) && !os::is_within(project.directory, path))
      inputs.emplace(path, InputUse::status);
  }
  return inputs;
}

std::string with_escaped(char special, const std::string& text) {
  std::string escaped;
  for (const char each : os::escape_field(text))
    escaped += each == special ? fmt::format("%{:02X}", each) : std::string(1, each);
  return escaped;
}

// "image(./app.tar)/etc/passwd"; "image(redis:7)" for the configuration; "image(redis:7)/." for
// `/`.
std::optional<std::string> name_in_image(const std::string& path, const Project& project) {
  const std::optional<std::string> image = os::image_of_path(path);
  if (!image) return std::nullopt;
  const std::string root = os::image_root(*image);
  if (path != os::image_config(*image) && !os::is_within(path, root)) return std::nullopt;
  const std::string inside = path == root             ? "/."
                             : path.starts_with(root) ? path.substr(root.size())
                                                      : "";
  std::string shown = project.name_of(*image);
  if (shown != *image && !shown.starts_with("../")) shown.insert(0, "./");
  return fmt::format("{}{}){}", image_prefix, with_escaped(')', shown), os::escape_field(inside));
}

// The two parts of such a name, still escaped.
std::optional<std::pair<std::string, std::string>> image_and_path(const std::string& name) {
  const std::size_t end = name.find(')');
  if (!is_in_image(name) || end == std::string::npos) return std::nullopt;
  return std::pair(name.substr(0, end).substr(image_prefix.size()), name.substr(end + 1));
}

std::string input_name(const std::string& path, InputUse use, const Project& project) {
  std::string name = os::escape_field(project.name_of(path));
  if (is_in_image(name)) name = with_escaped('(', project.name_of(path));
  name = name_in_image(path, project).value_or(name);
  return use == InputUse::listing ? os::path_in(name, "") : name;
}

std::string normal_input_path(const std::filesystem::path& path) {
  std::string normal = path.lexically_normal();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

std::string path_of_input(const std::string& name, const Project& project) {
  if (const auto parts = image_and_path(name)) {
    std::string image = os::unescape_field(parts->first).value_or("");
    if (image.starts_with('.')) image = normal_input_path(os::path_in(project.directory, image));
    if (parts->second.empty()) return os::image_config(image);
    return normal_input_path(os::image_root(image) +
                             os::unescape_field(parts->second).value_or(""));
  }
  const std::filesystem::path path(os::unescape_field(name).value_or(name));
  return (project.directory / path).lexically_normal();
}

// If a run has read very many files, all names that are more than `depth` directories deep share
// one digest for each such directory. Returns the name of the digest that covers `name`.
std::string folded_name(const std::string& name, std::size_t depth) {
  std::size_t end = 0;
  for (std::size_t level = 0; level < depth; ++level) {
    end = name.find('/', end);
    if (end == std::string::npos) return name;
    ++end;
  }
  return name.substr(0, end).append(all_below);
}

// How a repro file covers its inputs. A replay takes this from the file instead of deciding again,
// because other files may look private to another release, or on another machine.
struct DigestLayout {
  static constexpr std::size_t not_folded = SIZE_MAX;

  std::size_t depth = not_folded;        // see `folded_name`
  std::set<std::string> by_status = {};  // the names of the digests that cover no file's content

  bool hides_content(const std::string& name) const {
    return by_status.contains(folded_name(name, depth));
  }
};

DigestLayout digest_layout_of(const Repro& repro) {
  DigestLayout layout;
  for (const auto& [name, digest] : repro.digests) {
    if (name.ends_with(all_below) && layout.depth == DigestLayout::not_folded)
      layout.depth = static_cast<std::size_t>(std::ranges::count(name, '/'));
    if (digest.starts_with(status_prefix)) layout.by_status.insert(name);
  }
  return layout;
}

Digests digests_with_layout(const os::TreeIndex& read, const Project& project,
                            const DigestLayout& layout) {
  Digests single;
  for (const auto& [path, use] : inputs_in(read, project)) {
    const std::string name = input_name(path, use, project);
    const bool is_hidden = use == InputUse::content && layout.hides_content(name);
    single[name] =
        digest_in(*os::current_tree(), path, is_hidden ? InputUse::status : use).value_or("");
  }
  Digests digests;
  for (const auto& [name, digest] : single) {
    if (digest.empty()) continue;
    const std::string folded = folded_name(name, layout.depth);
    const std::string_view prefix = layout.hides_content(name) ? status_prefix : "xxh3:";
    std::string& sum = digests[folded];
    sum = folded == name ? digest : text_digest(prefix, fmt::format("{}{}{}", sum, name, digest));
  }
  return digests;
}

bool fits_into_repro(const std::vector<std::string>& names, std::size_t depth) {
  constexpr std::size_t bytes_max = std::size_t{400} << 10U;
  constexpr std::size_t digest_bytes_max = status_prefix.size() + 16;
  std::set<std::string> folded;
  for (const std::string& name : names) folded.insert(folded_name(name, depth));
  std::size_t bytes = 0;
  for (const std::string& name : folded) bytes += name.size() + digest_bytes_max;
  return bytes <= bytes_max;
}

}  // namespace

bool is_in_image(std::string_view name) noexcept { return name.starts_with(image_prefix); }

std::vector<InputChange> project_first(std::vector<InputChange> changes) {
  changes = stably_sorted(std::move(changes), [](const InputChange& each) {
    return std::pair(each.name.starts_with('/'), each.name.ends_with('/'));
  });
  std::vector<InputChange> merged;
  std::map<std::string, std::size_t> first_of_image;
  for (InputChange& each : changes) {
    const auto parts = image_and_path(each.name);
    if (parts && !first_of_image.emplace(parts->first, merged.size()).second) {
      merged[first_of_image[parts->first]].more_of_image += each.more_of_image + 1;
    } else {
      merged.push_back(std::move(each));
    }
  }
  return merged;
}

std::string Project::name_of(const std::string& path) const {
  return contains(path) ? std::filesystem::path(path).lexically_relative(directory).native() : path;
}

Digests digests_of(const os::TreeIndex& read, const Project& project,
                   const std::set<std::string>& withheld, const Repro& earlier) {
  const auto inputs = inputs_in(read, project);
  std::vector<std::string> names;
  names.reserve(inputs.size());
  for (const auto& [path, use] : inputs) names.push_back(input_name(path, use, project));
  DigestLayout layout;
  for (std::size_t depth = 12; !fits_into_repro(names, layout.depth); --depth) layout.depth = depth;
  // One withheld file is enough for a whole directory, because its other files may be public.
  const DigestLayout inherited = digest_layout_of(earlier);
  for (const auto& [path, content] : read.contents) {
    const std::string name = input_name(path, InputUse::content, project);
    if (withheld.contains(path) || inherited.hides_content(name))
      layout.by_status.insert(folded_name(name, layout.depth));
  }
  return digests_with_layout(read, project, layout);
}

std::string InputChange::text() const {
  if (const auto parts = image_and_path(name)) {
    return fmt::format("the image `{}` has changed ({}{})", parts->first,
                       parts->second.empty() ? "its configuration" : "`" + parts->second + "`",
                       more_of_image == 0 ? "" : fmt::format(" and {} more", more_of_image));
  }
  std::string_view what = name.ends_with('/') ? "lists other files" : "has changed";
  if (kind == Kind::removed) what = "has been removed";
  if (kind == Kind::added) what = "is new, or was not read before";
  return fmt::format("`{}` {}", name, what);
}

std::vector<InputChange> changed_inputs(const Repro& repro, const Project& project, Compared what) {
  // Comparing is not reading, so the frozen tree must not record it.
  const os::FrozenTree* const frozen = os::current_frozen_tree();
  const os::BaseTree& tree = frozen != nullptr ? *frozen->source() : *os::current_tree();
  std::vector<InputChange> changes;
  for (const auto& [name, digest] : repro.digests) {
    const bool is_listing = name.ends_with('/');
    if (name.ends_with(all_below)) continue;
    if (what == Compared::project_files && (is_listing || name.starts_with('/'))) continue;
    InputUse use = is_listing ? InputUse::listing : InputUse::content;
    if (digest.starts_with(status_prefix)) use = InputUse::status;
    const std::optional<std::string> now = digest_in(tree, path_of_input(name, project), use);
    if (now != digest && now != "")
      changes.push_back({name, now ? InputChange::Kind::changed : InputChange::Kind::removed});
  }
  return project_first(std::move(changes));
}

std::vector<InputChange> new_inputs(const Repro& repro, const Project& project,
                                    const os::TreeIndex& read) {
  std::vector<InputChange> changes;
  if (const DigestLayout layout = digest_layout_of(repro);
      layout.depth != DigestLayout::not_folded) {
    for (const auto& [name, digest] : digests_with_layout(read, project, layout)) {
      const auto then = repro.digests.find(name);
      if (then == repro.digests.end()) changes.push_back({name, InputChange::Kind::added});
      if (then != repro.digests.end() && name.ends_with(all_below) && then->second != digest)
        changes.push_back({name, InputChange::Kind::changed});
    }
  } else {
    std::set<std::string> recorded;
    for (const auto& [name, digest] : repro.digests)
      recorded.insert(os::path_in(path_of_input(name, project), ""));
    for (const auto& [path, use] : inputs_in(read, project)) {
      // A directory that led to recorded files is not new.
      const std::string below = os::path_in(path, "");
      const auto next = recorded.lower_bound(below);
      if (next == recorded.end() || !next->starts_with(below))
        changes.push_back({input_name(path, use, project), InputChange::Kind::added});
    }
  }
  return project_first(std::move(changes));
}

}  // namespace piccolo::sim
