#include "import.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "refusal.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

std::string digest_of_blob(const Blob& blob) {
  Sha256 sum;
  blob.copy_to([&sum](std::string_view block) { sum.add(block); });
  return sum.finish();
}

void expect_digest(const std::string& what, const std::string& actual, const std::string& wanted) {
  if (wanted.empty() || actual == wanted) return;
  throw DamagedImage(fmt::format("{} has a wrong digest: {} instead of {}", what, actual, wanted));
}

// The pack gets its name only after both digests were verified.
Pack import_layer(const Layer& layer, std::uint32_t number, LayerStack& files, const Cache& cache) {
  const std::string what = fmt::format("layer {} ({})", number + 1, shown(layer.name));
  Pack pack{layer.plain_digest};
  os::FileReplacement contents(cache.pack_path(pack.digest), of_cache);
  Sha256 decompressed;
  Sha256 stored;
  bool is_compressed = false;
  try {
    TarReader reader(
        layer.blob, [&stored](std::string_view block) { stored.add(block); },
        [&decompressed](std::string_view block) { decompressed.add(block); });
    is_compressed = reader.is_compressed();
    while (const std::optional<TarMember> member = reader.next()) {
      files.add(*member, {number, pack.bytes});
      reader.read_content([&contents](std::string_view block) { contents.write(block); });
      pack.bytes += member->entry.size;
    }
    reader.read_rest();
  } catch (const DamagedImage& error) {
    if (!error.why().ends_with("truncated"))  // then a wrong digest is the likely cause
      expect_digest(what, digest_of_blob(layer.blob), layer.digest);
    throw DamagedImage(fmt::format("{}: {}", what, error.why()));
  }
  const std::string digest = stored.finish();
  expect_digest(what, digest, layer.digest);
  expect_digest("the content of " + what, is_compressed ? decompressed.finish() : digest,
                layer.plain_digest);
  contents.commit();
  return pack;
}

// `read` is called with the lock, and only if the key is not known.
template <class Read>
ImageIndex import_once(const std::string& key, const Cache& cache, const Read& read) {
  if (std::optional<ImageIndex> known = cache.find(key)) return std::move(*known);
  const Cache::Lock lock(cache);
  if (std::optional<ImageIndex> known = cache.find(key)) return std::move(*known);
  const Manifest& manifest = read(lock);
  import_manifest(manifest, cache, lock);
  cache.add_key(key, manifest.id);
  std::optional<ImageIndex> imported = cache.find(key);
  if (!imported) throw ImageError("was removed from the cache during its import; try again");
  return std::move(*imported);
}

}  // namespace

void import_manifest(const Manifest& manifest, const Cache& cache, const Cache::Lock& /*lock*/) {
  LayerStack files;
  std::vector<Pack> packs;
  packs.reserve(manifest.layers.size());
  for (const Layer& each : manifest.layers)
    packs.push_back(import_layer(each, static_cast<std::uint32_t>(packs.size()), files, cache));
  cache.add_image(manifest.id, ImageIndex::encode(files, packs, manifest.config));
}

ImageIndex import_path(const std::string& path, const std::string& tag, const Cache& cache) {
  if (std::filesystem::is_directory(path)) {
    const Manifest manifest = read_manifest(files_in_directory(path), tag);
    std::string key = "directory " + manifest.id;
    for (const Layer& each : manifest.layers)
      key += fmt::format("\n{} {}", each.digest, each.blob.version());
    return import_once(key, cache, [&](const Cache::Lock&) -> const Manifest& { return manifest; });
  }
  const Blob archive = Blob::of_file(path);
  const std::string key = fmt::format("archive {} {}", archive.version(), tag);
  return import_once(key, cache, [&](const Cache::Lock& lock) {
    return read_manifest(files_in_archive(archive, lock.work_directory()), tag);
  });
}

ImageError import_error(const std::system_error& error) {
  const int code = error.code().value();
  const bool is_full = code == ENOSPC || code == EDQUOT || code == EFBIG;
  return ImageError{fmt::format(
      "cannot be imported: {}; {}", one_line(error.what()),
      is_full ? "free some space, or set PICCOLO_IMAGE_CACHE to another directory"
              : "check that it is a readable file or directory, and that the cache is writable")};
}

}  // namespace piccolo::image
