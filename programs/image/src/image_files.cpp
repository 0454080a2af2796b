#include "image_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <filesystem>
#include <memory>

#include "cache.hpp"
#include "layer_stack.hpp"
#include "refusal.hpp"

namespace piccolo::image {

ImageFiles files_in_directory(const std::string& directory) {
  return [top = std::filesystem::canonical(directory)](const std::string& name) {
    std::error_code error;
    const std::filesystem::path path = std::filesystem::canonical(top / name, error);
    if (error == std::errc::permission_denied) throw std::system_error(error, top / name);
    if (!error && !os::is_within(path.native(), top.native())) {
      throw ImageError(fmt::format(
          "has {}, which leads out of its directory; copy it with `cp -rL`, or save it again",
          shown(name)));
    }
    const bool is_file = !error && std::filesystem::is_regular_file(path, error);
    return is_file ? std::optional(Blob::of_file(path)) : std::nullopt;
  };
}

// `docker save` writes a layer that occurs twice as a symbolic link.
ImageFiles files_in_archive(const Blob& archive, const std::string& work_directory) {
  const auto names = std::make_shared<LayerStack>();
  const std::string copy_path = os::path_in(work_directory, "members");
  TarReader reader(archive);
  os::FileReplacement copy(copy_path, of_cache);
  std::uint64_t copied = 0;
  while (const std::optional<TarMember> member = reader.next()) {
    const bool stays = !reader.is_compressed() && member->offset;
    names->add(*member, {0, stays ? member->offset.value_or(0) : archive.size + copied});
    if (stays) continue;
    reader.read_content([&copy](std::string_view block) { copy.write(block); });
    copied += member->entry.size;
  }
  copy.commit();
  // Offsets past the end of the archive are in the copy.
  return [names, archive, rest = Blob::of_file(copy_path)](const std::string& name) {
    const LayerStack::Node* const node = names->find(name);
    if (node == nullptr || !S_ISREG(node->entry.mode)) return std::optional<Blob>();
    const std::uint64_t at = node->extent.offset;
    return std::optional(at < archive.size ? archive.part(at, node->entry.size)
                                           : rest.part(at - archive.size, node->entry.size));
  };
}

}  // namespace piccolo::image
