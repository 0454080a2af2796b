#include "piccolo/os/portable_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace piccolo::os {
namespace {

std::string portable_name(std::string_view name) {
  std::string text;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_refused = byte < 0x20 || std::string_view(R"("*:<>?\|)").contains(c);
    text += is_refused ? fmt::format("%{:02X}", byte) : std::string(1, c);
  }
  return text;
}

}  // namespace

std::size_t make_names_portable(const std::filesystem::path& directory) {
  constexpr std::size_t name_max = 240;  // so that a number still fits
  std::error_code error;
  std::vector<std::filesystem::path> paths(
      std::filesystem::recursive_directory_iterator(directory, error), {});
  std::ranges::sort(paths, std::greater<>());  // the files of a directory before it
  std::size_t renamed = 0;
  for (const std::filesystem::path& path : paths) {
    std::string name = portable_name(path.filename().native());
    if (name == path.filename().native()) continue;
    name.resize(std::min(name.size(), name_max));
    std::filesystem::path to = path.parent_path() / name;
    for (unsigned number = 2; exists(symlink_status(to, error)); ++number)
      to.replace_filename(fmt::format("{}.{}", name, number));
    std::filesystem::rename(path, to);
    ++renamed;
  }
  return renamed;
}

}  // namespace piccolo::os
