#pragma once

// The files of this machine, as they are at the moment of each question. The disk cache and the
// .gcda files of gcov are left out, because runs change them.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "piccolo/os/base_tree.hpp"

namespace piccolo::os {

enum class Visibility : std::uint8_t {
  visible,
  unlisted,  // its directory does not list it, but it can be opened by its name
  hidden,
};

class MachineTree final : public BaseTree {
 public:
  // Is asked about each name. `type` is as in `TreeName`.
  using Filter = std::function<Visibility(const std::string& path, std::uint32_t type)>;

  explicit MachineTree(Filter filter = nullptr) : filter_(std::move(filter)) {}

  // From now on, all machine trees of this process pass on their questions about `images_directory`
  // (image_paths.hpp). Call it before there are other threads.
  static void use_images(BaseTreePtr images) noexcept;

  std::optional<TreeEntry> find(const std::string& path) const override;
  std::vector<TreeName> list(const std::string& directory) const override;
  TreeContent content(const std::string& path) const override;

 private:
  Filter filter_;
};

// Changes when the real file is written or replaced. 0 if it does not exist.
std::uint64_t version_of_file(const std::string& file) noexcept;

}  // namespace piccolo::os
