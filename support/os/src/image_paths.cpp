#include "piccolo/os/image_paths.hpp"

#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/tree_index.hpp"

namespace piccolo::os {
namespace {

std::string directory_of_image(std::string_view image) {
  std::string name = escape_field(image);
  for (std::size_t at = name.find('/'); at != std::string::npos; at = name.find('/', at))
    name.replace(at, 1, "%2F");
  return path_in(images_directory, name);
}

}  // namespace

std::string image_root(std::string_view image) { return directory_of_image(image) + "/root"; }

std::string image_config(std::string_view image) {
  return directory_of_image(image) + "/config.json";
}

std::optional<std::string> image_of_path(std::string_view path) {
  if (path == images_directory || !is_within(path, images_directory)) return std::nullopt;
  path.remove_prefix(images_directory.size() + 1);
  return unescape_field(path.substr(0, path.find('/')));
}

}  // namespace piccolo::os
