#pragma once

// The files of a bundle as a base tree, with those of `--with` over them.

#include <optional>
#include <string>
#include <vector>

#include "bundle.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/scratch_directory.hpp"
#include "run/world_inputs.hpp"

namespace piccolo::bundle {

// A real file or directory that takes the place of a path. Both are absolute and have no links.
// Without a source, the path is removed.
struct Overlay {
  std::string source;
  std::string target;
};

// A file whose content the bundle lacks fails with ENODATA, and an unknown name does not exist.
// But new code can need more than the old did: with an overlay, both come from this machine if they
// are in /usr and all users can read them, or in an image that was pulled.
class BundleTree final : public os::BaseTree {
 public:
  // Throws as `read_bundle`. `machine` is only for overlays.
  BundleTree(std::string file, os::BaseTreePtr machine);

  // Before the first question. A later one hides the earlier ones.
  void add(Overlay overlay);

  std::optional<os::TreeEntry> find(const std::string& path) const override;
  std::vector<os::TreeName> list(const std::string& directory) const override;
  std::uint32_t count_subdirectories(const std::string& directory) const override;
  os::TreeContent content(const std::string& path) const override;

  const std::string& file() const noexcept { return file_; }
  const Bundle& bundle() const noexcept { return bundle_; }
  const std::vector<Overlay>& overlays() const noexcept { return overlays_; }
  // The real file that an overlay has for this path.
  std::optional<std::string> overlaid(const std::string& path) const;
  // The image that an overlay has at the path of this one. It replaces all of its files.
  std::optional<std::string> overlaid_image(const std::string& image) const;
  // `asked` has the answers of this tree.
  sim::MissingInputs missing_inputs(const os::TreeIndex& asked) const;
  // A warning about files of the bundle that a whole checkout lacks: deleted, or not built there.
  std::string kept_files() const;

 private:
  std::optional<std::string> in_overlaid_image(const std::string& path) const;
  bool is_removed(const std::string& path) const;
  bool is_known(const std::string& path) const;
  bool may_use_machine(const std::string& path) const;

  std::string file_;
  os::BaseTreePtr machine_;
  os::ScratchDirectory extracted_;
  Bundle bundle_;
  std::vector<Overlay> overlays_;
  std::vector<std::string> removed_;
};

}  // namespace piccolo::bundle
