#include "overlay_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::bundle {
namespace {

// Also names that the programs have looked for in vain: a fix can be a new file.
std::ptrdiff_t files_in_common(const std::filesystem::path& source, const std::string& target,
                               const Bundle& bundle) {
  const auto is_in_source = [&](const std::string& path) {
    std::error_code ignored;
    return os::is_within(path, target) &&
           is_regular_file(source / std::filesystem::path(path).lexically_relative(target),
                           ignored);
  };
  const auto has_image = [&](const std::string& path) {
    const std::optional<std::string> image = os::image_of_path(path);
    if (!image || path != os::image_config(*image) || !os::is_within(*image, target)) return false;
    const std::string name = std::filesystem::path(*image).lexically_relative(target);
    std::error_code ignored;
    return exists(source / name, ignored) ||
           exists(source / name.substr(0, name.find(':')), ignored);
  };
  return std::ranges::count_if(bundle.files.entries, [&](const auto& each) {
    return is_in_source(each.first) || has_image(each.first);
  });
}

}  // namespace

Overlay parse_overlay(const std::string& text, const Bundle& bundle) {
  std::error_code error;
  const std::size_t colon =
      std::filesystem::exists(text, error) ? std::string::npos : text.rfind(":/");
  const std::string written = text.substr(0, colon);
  error.clear();
  const std::string source = colon == 0 ? "" : std::filesystem::canonical(written, error);
  if (error) {
    throw sim::UsageError(fmt::format("--with: `{}`: {}; name the directory with the new code",
                                      one_line(written), error.message()));
  }
  if (colon != std::string::npos) {
    std::string target = std::filesystem::path(text.substr(colon + 1)).lexically_normal();
    if (target.size() > 1 && target.ends_with('/')) target.pop_back();
    if (source.empty() && !bundle.files.entries.contains(target) &&
        !bundle.files.listings.contains(std::filesystem::path(target).parent_path().native())) {
      throw sim::UsageError(
          fmt::format("--with: the bundle has no `{}` to remove; bundle.txt lists its files",
                      one_line(target)));
    }
    return {source, target};
  }
  if (!std::filesystem::is_directory(source, error)) {
    throw sim::UsageError(fmt::format(
        "--with: `{0}` is not a directory; for one file, write `{0}:{1}`", one_line(text),
        one_line(os::path_in(bundle.project.directory,
                             std::filesystem::path(source).filename().native()))));
  }
  Overlay best{source, bundle.project.directory};
  std::ptrdiff_t most = files_in_common(source, best.target, bundle);
  for (std::filesystem::path above = best.target; above.has_relative_path();) {
    above = above.parent_path();
    const std::ptrdiff_t count = files_in_common(source, above, bundle);
    if (count > most) best.target = above;
    most = std::max(most, count);
  }
  if (most > 0) return best;
  throw sim::UsageError(
      fmt::format("--with: `{0}` has none of the files that the programs read, so it would change "
                  "nothing; name the "
                  "project's directory, or say where it belongs: `{0}:{1}`",
                  one_line(text), one_line(bundle.project.directory)));
}

}  // namespace piccolo::bundle
