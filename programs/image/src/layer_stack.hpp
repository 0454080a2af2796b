#pragma once

// Applies the members of layers to a tree in memory, as the OCI image specification says. No path
// is ever given to the kernel, and links and `..` resolve within the tree.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tar_reader.hpp"

namespace piccolo::image {

// Where the content of a regular file is.
struct Extent {
  std::uint32_t layer = 0;
  std::uint64_t offset = 0;
};

class LayerStack {
 public:
  struct Node {
    os::TreeEntry entry;
    Extent extent = {};
    std::map<std::string, std::unique_ptr<Node>, std::less<>> children = {};
    std::uint32_t written_in = 0;  // the last layer that has it, or something below it
    std::uint32_t opaque_in = 0;   // the last layer that has removed what earlier ones had below it
  };

  LayerStack();

  // `extent.layer` never decreases. Throws ImageError, also for the limits of refusal.hpp; call it
  // before reading the content.
  void add(const TarMember& member, Extent extent);

  const Node& root() const noexcept { return root_; }
  // Follows all links. Null if it does not exist.
  const Node* find(std::string_view path);

 private:
  // A name, and its node if it exists.
  using Trail = std::vector<std::pair<std::string, Node*>>;

  void count(const TarMember& member);
  void count_name(std::size_t bytes);
  Trail resolve(std::string_view path);
  Node* end_of(const Trail& trail) noexcept;
  Node& make_directories(const Trail& trail);
  void apply_whiteout(const Trail& directory, std::string_view name);
  void remove_lower_layers(Node& directory);
  Node copy_of_target(const TarMember& link);

  Node root_;
  std::uint32_t layer_ = 0;  // from 1
  std::uint64_t names_ = 0;
  std::uint64_t name_bytes_ = 0;
  std::uint64_t content_bytes_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace piccolo::image
