#include "bundle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "piccolo/core/checksum.hpp"
#include "piccolo/os/image_paths.hpp"

namespace piccolo::bundle {
namespace {

constexpr std::string_view first_words = "piccolo bundle ";

// Version 2 has images, and owners in its entries. Earlier releases can still read the others.
int version_for(const os::TreeIndex& files) {
  const auto top = files.entries.find(os::images_directory);
  return top != files.entries.end() && top->second ? 2 : 1;
}

std::string checksum_line(std::string_view index, std::string_view repro) {
  const std::uint64_t of_repro = checksum(std::as_bytes(std::span(repro)), 0);
  return fmt::format("checksum\t{:016x}\n", checksum(std::as_bytes(std::span(index)), of_repro));
}

std::string path_line(std::string_view key, const std::string& path) {
  return path.empty() ? "" : fmt::format("{}\t{}\n", key, os::escape_field(path));
}

bool add_bundle_line(std::string_view line, Bundle& bundle) {
  const std::size_t tab = line.find('\t');
  const std::string_view key = line.substr(0, tab);
  if (key != "directory" && key != "root" && key != "programs" && key != "left_out")
    return bundle.files.add_line(line);
  const std::string path = os::unescape_field(line.substr(tab + 1)).value_or("");
  if (key == "directory") bundle.project.directory = path;
  if (key == "root") bundle.project.root = path;
  if (key == "programs") bundle.programs_file = path;
  if (key == "left_out") bundle.left_out.insert(path);
  return os::is_tree_path(path);
}

}  // namespace

std::string index_text(const Bundle& bundle) {
  std::string text = fmt::format("{}{}\n", first_words, version_for(bundle.files)) +
                     path_line("directory", bundle.project.directory) +
                     path_line("root", bundle.project.root) +
                     path_line("programs", bundle.programs_file);
  for (const std::string& each : bundle.left_out) text += path_line("left_out", each);
  text += bundle.files.to_text();
  return text + checksum_line(text, bundle.repro);
}

std::expected<Bundle, std::string> parse_index(std::string_view text, std::string repro) {
  if (!text.starts_with(first_words)) return std::unexpected("it is not a bundle of Piccolo");
  const std::size_t first_end = text.find('\n');
  const std::string_view version = text.substr(first_words.size(), first_end - first_words.size());
  if (version != "1" && version != "2")
    return std::unexpected("a newer Piccolo has written it; upgrade this one");
  const std::size_t last = text.rfind("\nchecksum\t");
  if (last == std::string_view::npos ||
      text.substr(last + 1) != checksum_line(text.substr(0, last + 1), repro))
    return std::unexpected(
        "it is damaged: its index or repro file has a wrong checksum; download it again");
  Bundle bundle;
  bundle.repro = std::move(repro);
  std::size_t number = 1;
  for (std::string_view rest = text.substr(first_end + 1, last - first_end); !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() + 1);
    ++number;
    if (!add_bundle_line(line, bundle))
      return std::unexpected(fmt::format(
          "it is damaged: line {} of its index is malformed; download it again", number));
  }
  if (std::string limit = exceeded_limit(bundle.files); !limit.empty())
    return std::unexpected("it is too large: it has " + limit);
  return bundle;
}

std::string exceeded_limit(const os::TreeIndex& files) {
  if (files.contents.size() > files_max) return fmt::format("more than {} files", files_max);
  std::uint64_t bytes = 0;
  for (const auto& [path, content] : files.contents)
    bytes += std::min(content.size, content_bytes_max + 1);
  if (bytes <= content_bytes_max) return {};
  return fmt::format("more than {} GiB of files", content_bytes_max >> 30U);
}

}  // namespace piccolo::bundle
