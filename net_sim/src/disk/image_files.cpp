#include "disk/image_files.hpp"

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "disk/volume.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo {
namespace {

ChangedFile::Type type_in_mode(std::uint32_t mode) noexcept {
  if (S_ISREG(mode)) return ChangedFile::Type::regular;
  if (S_ISDIR(mode)) return ChangedFile::Type::directory;
  return S_ISLNK(mode) ? ChangedFile::Type::symbolic_link : ChangedFile::Type::special;
}

class ImageWalk {
 public:
  explicit ImageWalk(const Volume& volume) noexcept : volume_(volume) {}

  void add_entries(const DiskNode& directory, const std::string& prefix) {
    std::map<std::string_view, const DiskNode*> names;  // null: removed
    for (const auto& [name, number] : directory.old_entries) names[name] = nullptr;
    for (const auto& [name, node] : directory.entries) names[name] = node.get();
    for (const auto& [name, node] : names) {
      const std::string path = prefix + std::string(name);
      if (node == nullptr) {
        ChangedFile removed{volume_.shown(path), ChangedFile::Type::removed};
        removed.hash = site_hash(removed.path);
        files.push_back({std::move(removed)});
        continue;
      }
      add(*node, volume_.shown(path), directory.has_old_entry(name));
      add_entries(*node, path + "/");
    }
  }

  std::vector<ImageFile> files;

 private:
  FileAttributes attributes_of(const DiskNode& node) const {
    if (node.state != nullptr) return volume_.emulation->attributes_of(node);
    return {node.file == nullptr ? S_IFDIR | 0755U : S_IFREG | 0644U};
  }

  void add(const DiskNode& node, std::string path, bool is_at_old_place) {
    FileAttributes attributes = attributes_of(node);
    const bool has_new_content = node.file != nullptr && node.file->was_changed();
    if (is_at_old_place && attributes.is_as_on_real_machine && !has_new_content) return;
    ChangedFile file{std::move(path), type_in_mode(attributes.mode), attributes.mode & ALLPERMS};
    file.link_target = std::move(attributes.link_target);
    if (!has_new_content) file.real_path = std::move(attributes.real_path);
    const bool is_regular = file.type == ChangedFile::Type::regular;
    const DiskFile* const content =
        is_regular && file.real_path.empty() ? node.file.get() : nullptr;
    if (is_regular) file.size = content != nullptr ? content->size() : attributes.real_size;
    const std::uint64_t path_hash = site_hash(file.path);
    const std::uint64_t first_path = first_paths_.emplace(node.number, path_hash).first->second;
    for (const std::uint64_t each :
         {path_hash, first_path, std::uint64_t{attributes.mode}, attributes.hash_of_rest,
          site_hash(file.link_target), site_hash(file.real_path),
          content != nullptr ? content->hash() : 0}) {
      file.hash = mix(file.hash, each);
    }
    files.push_back({std::move(file), content});
  }

  const Volume& volume_;
  std::map<std::uint64_t, std::uint64_t> first_paths_;  // their hashes, by the number of the node
};

}  // namespace

std::vector<ImageFile> files_of_volume(const Volume& volume) {
  ImageWalk walk(volume);
  walk.add_entries(*volume.root(), "");
  return std::move(walk.files);
}

std::vector<ImageFile> files_of_image(const DiskImage& image) {
  if (image.volume == nullptr) return {};
  return files_of_volume(*image.volume);
}

std::vector<ChangedFile> changed_files(const DiskImage& image) {
  std::vector<ChangedFile> files;
  for (ImageFile& each : files_of_image(image)) files.push_back(std::move(each.file));
  return files;
}

std::uint64_t hash_image(const DiskImage& image) {
  std::uint64_t hash = 0;
  for (const ImageFile& each : files_of_image(image)) hash = mix(hash, each.file.hash);
  return hash;
}

}  // namespace piccolo
