#pragma once

// The files of images, at the paths of os/image_paths.hpp. An image is imported at the first
// question about it. One that cannot be used does not exist here, and `load` says why.

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "piccolo/image/pins.hpp"
#include "piccolo/os/base_tree.hpp"

namespace piccolo::image {

class ImageTree final : public os::BaseTree {
 public:
  // A reference without a pin is what was last pulled under its name.
  void use_pins(Pins pins);
  // `image` is a reference or an absolute path. Throws ImageError. Never uses the network.
  void load(const std::string& image) const;

  std::optional<os::TreeEntry> find(const std::string& path) const override;
  std::vector<os::TreeName> list(const std::string& directory) const override;
  os::TreeContent content(const std::string& path) const override;

 private:
  struct Image;
  struct Place;

  std::shared_ptr<const Image> image_named(const std::string& image) const;
  std::optional<Place> place_of(const std::string& path) const;

  mutable std::mutex mutex_;
  Pins pins_;
  mutable std::map<std::string, std::shared_ptr<const Image>> images_;
};

}  // namespace piccolo::image
