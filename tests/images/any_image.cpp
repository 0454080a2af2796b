#include "any_image.hpp"

#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "image_index.hpp"
#include "manifest.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/image/error.hpp"
#include "piccolo/image/pins.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/tree_index.hpp"
#include "reference.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

Blob blob_with(std::string_view bytes) {
  const auto file = std::make_shared<os::FileDescriptor>(::memfd_create("blob", MFD_CLOEXEC));
  os::write_all(file->get(), bytes);
  return {file, 0, bytes.size()};
}

bool refused(std::string_view message) {
  PICCOLO_ASSERT(!message.empty() && !has_control_characters(message), "not a line of text");
  return false;
}

void expect_same(const ImageIndex& index, const LayerStack::Node& node, const std::string& path) {
  const std::optional<ImageIndex::File> file = index.find(path);
  PICCOLO_ASSERT(file && file->entry == node.entry, "the index has another entry");
  PICCOLO_ASSERT(index.list(path).size() == node.children.size(), "the index has other names");
  PICCOLO_ASSERT(S_ISDIR(node.entry.mode) || node.children.empty(), "a file has children");
  if (path != "/") {
    os::TreeIndex one;
    one.entries[path] = node.entry;
    const std::string line = one.to_text();
    PICCOLO_ASSERT(one.add_line(line.substr(0, line.size() - 1)), "a bundle could not hold it");
  }
  for (const auto& [name, child] : node.children)
    expect_same(index, *child, os::path_in(path, name));
}

std::string with_digests(std::string text, const std::vector<std::string>& digits) {
  for (std::size_t number = 0; number < std::min<std::size_t>(digits.size(), 10); ++number) {
    const std::string mark = "$" + std::to_string(number);
    for (std::size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at))
      text.replace(at, mark.size(), digits[number]);
  }
  return text;
}

}  // namespace

bool check_layers(std::string_view bytes) {
  constexpr std::uint64_t read_bytes_max = 1 << 20;
  LayerStack files;
  std::uint32_t layer = 0;
  try {
    for (const auto part : std::views::split(bytes, std::string_view("\xff\xff"))) {
      TarReader reader(blob_with(std::string_view(part)));
      while (const std::optional<TarMember> member = reader.next()) {
        files.add(*member, {layer, 0});
        if (member->entry.size > read_bytes_max) continue;
        std::uint64_t size = 0;
        reader.read_content([&size](std::string_view block) { size += block.size(); });
        PICCOLO_ASSERT(size == member->entry.size, "a content has another size than its entry");
      }
      ++layer;
    }
  } catch (const ImageError& error) {
    return refused(error.what());
  }
  expect_same(ImageIndex::decode(ImageIndex::encode(files, {}, "{}")).value(), files.root(), "/");
  return true;
}

bool check_manifests(std::string_view bytes) {
  std::map<std::string, std::string> contents;
  std::vector<std::string> digits;
  std::optional<std::string> name;
  for (const auto line : std::views::split(bytes, '\n')) {
    if (!name) {
      name = std::string_view(line);
      continue;
    }
    const std::string content = with_digests(std::string(std::string_view(line)), digits);
    digits.push_back(digits_of(sha256_of(content)));
    contents[with_digests(*std::exchange(name, std::nullopt), digits)] = content;
  }
  const ImageFiles files = [&contents](const std::string& wanted) {
    const auto found = contents.find(wanted);
    return found == contents.end() ? std::nullopt : std::optional(blob_with(found->second));
  };
  try {
    const Manifest manifest = read_manifest(files, "");
    PICCOLO_ASSERT(is_digest(manifest.id) && manifest.config.starts_with('{'), "not an image");
    for (const Layer& each : manifest.layers)
      PICCOLO_ASSERT(is_digest(each.plain_digest), "a name in the cache was not validated");
  } catch (const ImageError& error) {
    return refused(error.what());
  }
  return true;
}

bool check_reference(std::string_view bytes) {
  const std::optional<Reference> reference = Reference::parse(bytes);
  if (!reference) return false;
  const std::string text = reference->text();
  PICCOLO_ASSERT(!bytes.starts_with('-') && !has_control_characters(bytes), "not safe as a word");
  PICCOLO_ASSERT(Reference::parse(text).value().text() == text, "its full form is another image");
  const Pins pins{{std::string(bytes), sha256_of(bytes)}};
  PICCOLO_ASSERT(parse_pins(pins_text(pins)) == pins, "it cannot be pinned");
  return true;
}

bool check_pins(std::string_view bytes) {
  const std::expected<Pins, std::string> pins = parse_pins(bytes);
  if (!pins) return refused(pins.error());
  PICCOLO_ASSERT(parse_pins(pins_text(*pins)) == pins, "pins change when they are written");
  return true;
}

}  // namespace piccolo::image
