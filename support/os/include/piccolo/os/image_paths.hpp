#pragma once

// Where a base tree has the files of images. The directory does not exist on the machine, and `/`
// does not list it. As images are part of the one tree, they are frozen, recorded and bundled with
// the other files. `BaseTree::resolve` never leaves the root of an image that it has entered.

#include <optional>
#include <string>
#include <string_view>

namespace piccolo::os {

inline constexpr std::string_view images_directory = "/.images";

// `image` is a reference such as "postgres:17", or an absolute path.
//
// The directory that becomes `/`.
std::string image_root(std::string_view image);
// A file with the `config` object of the image's OCI configuration, as JSON: `Env`, `Cmd` and so
// on.
std::string image_config(std::string_view image);
// The image to which a path of the tree belongs.
std::optional<std::string> image_of_path(std::string_view path);

}  // namespace piccolo::os
