#include "piccolo/image/image_tree.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <exception>
#include <filesystem>
#include <utility>

#include "import.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/os/machine_tree.hpp"
#include "piccolo/os/tree_index.hpp"
#include "reference.hpp"
#include "refusal.hpp"

namespace piccolo::image {
namespace {

// PATH:TAG, where a tag can have colons itself.
std::pair<std::string, std::string> path_and_tag(const std::string& image) {
  std::error_code error;
  if (std::filesystem::exists(image, error)) return {image, ""};
  if (error == std::errc::permission_denied) throw std::system_error(error, image);
  for (std::size_t at = image.rfind(':'); at != std::string::npos; at = image.rfind(':', at - 1)) {
    if (std::filesystem::exists(image.substr(0, at), error))
      return {image.substr(0, at), image.substr(at + 1)};
  }
  throw ImageError(
      "does not exist; name an archive of `docker save`, an OCI layout or a root directory");
}

// An application can have a manifest.json or index.json of its own in its root.
bool is_root_directory(const std::filesystem::path& path) {
  const auto has = [&path](const char* name) { return exists(symlink_status(path / name)); };
  const bool is_saved = has("manifest.json") && (has("repositories") || has("version"));
  return is_directory(path) && !is_saved && !has("oci-layout") && !has("blobs/sha256");
}

ImageIndex pulled_image(const std::string& text, const Pins& pins, const Cache& cache) {
  const auto pin = pins.find(text);
  const Reference reference = pinned_reference(text, pin == pins.end() ? "" : pin->second);
  if (std::optional<ImageIndex> index = cache.find(reference.text())) return std::move(*index);
  throw ImageNotPulled(fmt::format(
      "has not been pulled{}; run `piccolo run pull`{}",
      pin == pins.end() ? "" : fmt::format(" with the digest that {} pins", pins_file_name),
      std::filesystem::exists(text) ? ", or write " + shown("./" + text) + " for the path" : ""));
}

}  // namespace

// It has an index, a directory or an error.
struct ImageTree::Image {
  std::optional<Cache> cache;
  std::optional<ImageIndex> index;
  std::string directory;     // without links
  std::exception_ptr error;  // an `ImageError`

  Image(const std::string& name, const Pins& pins) {
    try {
      read(name, pins);
    } catch (const ImageError&) {
      error = std::current_exception();
    } catch (const std::system_error& failure) {
      error = std::make_exception_ptr(import_error(failure));
    }
  }

  void read(const std::string& name, const Pins& pins) {
    if (!name.starts_with('/')) {
      index = pulled_image(name, pins, cache.emplace());
      return;
    }
    const auto [path, tag] = path_and_tag(name);
    const Cache& own = cache.emplace();
    if (!is_root_directory(path)) {
      index = import_path(path, tag, own);
      return;
    }
    if (!tag.empty()) throw ImageError("is a root directory, which has no tags; omit the tag");
    if (std::filesystem::is_empty(path))
      throw ImageError("is an empty directory; put an OCI layout or the files of a root into it");
    directory = std::filesystem::canonical(path);
  }

  std::string_view config() const { return index ? index->config() : "{}"; }

  // Nothing if the kernel would follow a link on the way, which could leave the directory.
  std::optional<std::string> real_path(const std::string& inside) const {
    if (inside.empty()) return directory;
    std::filesystem::path path = os::path_in(directory, inside.substr(1));
    std::error_code ignored;
    if (!os::is_tree_path(inside) || canonical(path.parent_path(), ignored) != path.parent_path() ||
        os::is_within(path.native(), os::images_directory))
      return std::nullopt;
    return path;
  }
};

struct ImageTree::Place {
  enum class Kind : std::uint8_t { top, config, in_root };

  std::shared_ptr<const Image> image;
  Kind kind = Kind::top;
  std::string inside = {};  // "/etc/passwd"; empty for the root
};

void ImageTree::use_pins(Pins pins) {
  const std::scoped_lock lock(mutex_);
  if (pins != pins_) images_.clear();
  pins_ = std::move(pins);
}

std::shared_ptr<const ImageTree::Image> ImageTree::image_named(const std::string& image) const {
  const std::scoped_lock lock(mutex_);
  std::shared_ptr<const Image>& known = images_[image];
  if (known == nullptr) known = std::make_shared<Image>(image, pins_);
  return known;
}

void ImageTree::load(const std::string& image) const {
  const std::shared_ptr<const Image> loaded = image_named(image);
  if (loaded->error) std::rethrow_exception(loaded->error);
}

std::optional<ImageTree::Place> ImageTree::place_of(const std::string& path) const {
  const std::optional<std::string> name = os::image_of_path(path);
  if (!name) return std::nullopt;
  const std::shared_ptr<const Image> image = image_named(*name);
  const std::string root = os::image_root(*name);
  if (image->error) return std::nullopt;
  if (os::is_within(path, root))
    return Place{image, Place::Kind::in_root, path.substr(root.size())};
  if (path == os::image_config(*name)) return Place{image, Place::Kind::config};
  if (os::is_within(root, path)) return Place{image, Place::Kind::top};
  return std::nullopt;
}

std::optional<os::TreeEntry> ImageTree::find(const std::string& path) const {
  if (path == os::images_directory) return os::TreeEntry{S_IFDIR | 0755};
  const std::optional<Place> place = place_of(path);
  if (!place) return std::nullopt;
  const Image& image = *place->image;
  if (place->kind == Place::Kind::top) return os::TreeEntry{S_IFDIR | 0755};
  if (place->kind == Place::Kind::config)
    return os::TreeEntry{S_IFREG | 0644, image.config().size()};
  if (image.index) {
    std::optional<ImageIndex::File> file = image.index->find(place->inside);
    return file ? std::optional(std::move(file->entry)) : std::nullopt;
  }
  const std::optional<std::string> real = image.real_path(place->inside);
  return real ? os::MachineTree().find(*real) : std::nullopt;
}

std::vector<os::TreeName> ImageTree::list(const std::string& directory) const {
  const std::optional<Place> place = place_of(directory);
  if (!place || !S_ISDIR(find(directory).value_or(os::TreeEntry()).mode)) return {};
  if (place->kind == Place::Kind::top) return {{"config.json", S_IFREG}, {"root", S_IFDIR}};
  if (place->image->index) return place->image->index->list(place->inside);
  return os::MachineTree().list(place->image->real_path(place->inside).value_or(""));
}

os::TreeContent ImageTree::content(const std::string& path) const {
  const std::optional<Place> place = place_of(path);
  if (!place || place->kind == Place::Kind::top) return {.error = ENOENT};
  const Image& image = *place->image;
  if (place->kind == Place::Kind::config)
    return {0, image.cache->file_with(image.config()), image.config().size()};
  if (!image.index) return os::MachineTree().content(image.real_path(place->inside).value_or(""));
  const std::optional<ImageIndex::File> file = image.index->find(place->inside);
  if (!file || !S_ISREG(file->entry.mode)) return {.error = ENOENT};
  const std::string name = path.substr(path.rfind('/') + 1);
  return {0, image.cache->file_with(*image.index, *file, name), file->entry.size};
}

}  // namespace piccolo::image
