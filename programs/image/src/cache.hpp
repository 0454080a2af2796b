#pragma once

// The directory with imported images; docs/reference/compose.md describes it. Each file appears
// atomically, and after those that it names. Nothing is synced: what a power loss has cut short
// counts as missing. Functions throw std::system_error.

#include <optional>
#include <string>
#include <string_view>

#include "image_index.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/file_replacement.hpp"

namespace piccolo::image {

inline constexpr os::ReplacementOptions of_cache{.mode = 0400, .is_durable = false};

class Cache {
 public:
  // Finds it through the environment, and creates it. Throws ImageError.
  Cache();

  // One process at a time imports. It has `work_directory`, which is empty at both ends.
  class Lock {
   public:
    // Waits for other imports, and removes what a killed one has left.
    explicit Lock(const Cache& cache);
    ~Lock();
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

    const std::string& work_directory() const noexcept { return work_; }

   private:
    std::string work_;
    os::FileDescriptor file_;
  };

  // A key is any text that has led to an image, such as a reference. `id` is the digest of its
  // configuration. An image is only found if all its files are there.
  std::optional<ImageIndex> find(std::string_view key) const;
  std::optional<std::string> id_for(std::string_view key) const;
  void add_key(std::string_view key, const std::string& id) const;
  void add_image(const std::string& id, std::string_view index) const;
  std::string pack_path(const std::string& digest) const;

  // These return a real file with the content, which they write at first use.
  std::string file_with(const ImageIndex& index, const ImageIndex::File& file,
                        std::string_view name) const;
  std::string file_with(std::string_view text) const;

 private:
  std::string path_of(std::string_view kind, const std::string& digest) const;

  std::string directory_;
};

}  // namespace piccolo::image
