#pragma once

// The names of an imported image, in a form that is used as it is stored: a warm start parses
// nothing. Only this machine's cache has such files, so they are in its byte order.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "layer_stack.hpp"

namespace piccolo::image {

// The contents of a layer's regular files, one after another, in a file of the cache.
struct Pack {
  std::string digest;  // of the uncompressed layer
  std::uint64_t bytes = 0;
};

class ImageIndex {
 public:
  struct File {
    os::TreeEntry entry;
    Extent extent;
  };

  // `packs` has one for each layer.
  static std::string encode(const LayerStack& files, const std::vector<Pack>& packs,
                            std::string_view config);
  // Nothing if its checksum is wrong.
  static std::optional<ImageIndex> decode(std::string bytes);

  // These follow no links. The root is "" or "/".
  std::optional<File> find(std::string_view path) const;
  std::vector<os::TreeName> list(std::string_view directory) const;

  const std::vector<Pack>& packs() const noexcept { return packs_; }
  std::string_view config() const;

 private:
  struct Header;
  struct Record;

  ImageIndex() = default;
  Record record(std::uint64_t number) const;
  std::string_view text(std::uint64_t at, std::uint64_t size) const;
  std::optional<Record> record_of(std::string_view path) const;

  std::string bytes_;  // the header, the records, and the text that they point into
  std::uint64_t text_at_ = 0;
  std::uint64_t config_bytes_ = 0;
  std::vector<Pack> packs_;
};

}  // namespace piccolo::image
