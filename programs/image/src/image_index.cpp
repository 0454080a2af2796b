#include "image_index.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <ranges>
#include <span>
#include <sstream>
#include <utility>

#include "piccolo/core/checksum.hpp"

namespace piccolo::image {

// The text begins with the configuration, and a line for each pack.
struct ImageIndex::Header {
  std::uint64_t checksum = 0;  // of all that follows it
  std::uint64_t records = 0;
  std::uint64_t config_bytes = 0;
  std::uint64_t packs_bytes = 0;
};

// The first is the root. The children of a directory are adjacent, and sorted by name.
struct ImageIndex::Record {
  std::uint64_t begin = 0;  // the offset in the pack, or the number of the first child
  std::uint64_t size = 0;   // in bytes, or in children
  std::int64_t modified = 0;
  std::uint32_t mode = 0;
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  std::uint32_t layer = 0;
  std::uint32_t name_at = 0;  // in the text; the target of a link follows the name
  std::uint16_t name_bytes = 0;
  std::uint16_t target_bytes = 0;
};

namespace {

std::uint64_t checksum_of_index(std::string_view bytes) {
  return checksum(std::as_bytes(std::span(bytes.substr(sizeof(std::uint64_t)))));
}

template <class Plain>
void append_plain(std::string& bytes, const Plain& value) {
  bytes.resize(bytes.size() + sizeof value);
  std::memcpy(&bytes[bytes.size() - sizeof value], &value, sizeof value);
}

template <class Plain>
Plain plain_at(std::string_view bytes, std::uint64_t at) {
  Plain value;
  std::memcpy(&value, &bytes.at(at + sizeof value - 1) - (sizeof value - 1), sizeof value);
  return value;
}

}  // namespace

std::string ImageIndex::encode(const LayerStack& files, const std::vector<Pack>& packs,
                               std::string_view config) {
  std::string text(config);
  for (const Pack& each : packs) text += fmt::format("{} {}\n", each.digest, each.bytes);
  Header header{0, 0, config.size(), text.size() - config.size()};
  std::string bytes(sizeof header, '\0');
  std::vector<std::pair<std::string_view, const LayerStack::Node*>> queue{{"", &files.root()}};
  for (; header.records < queue.size(); ++header.records) {
    const auto [name, node] = queue[header.records];
    const os::TreeEntry& entry = node->entry;
    const bool is_directory = S_ISDIR(entry.mode);
    append_plain(bytes, Record{is_directory ? queue.size() : node->extent.offset,
                               is_directory ? node->children.size() : entry.size, entry.modified,
                               entry.mode, entry.user, entry.group, node->extent.layer,
                               static_cast<std::uint32_t>(text.size()),
                               static_cast<std::uint16_t>(name.size()),
                               static_cast<std::uint16_t>(entry.link_target.size())});
    text.append(name).append(entry.link_target);
    for (const auto& [child_name, child] : node->children)
      queue.emplace_back(child_name, child.get());
  }
  bytes += text;
  std::memcpy(bytes.data(), &header, sizeof header);
  header.checksum = checksum_of_index(bytes);
  std::memcpy(bytes.data(), &header, sizeof header);
  return bytes;
}

std::optional<ImageIndex> ImageIndex::decode(std::string bytes) {
  if (bytes.size() < sizeof(Header)) return std::nullopt;
  const auto header = plain_at<Header>(bytes, 0);
  if (header.checksum != checksum_of_index(bytes)) return std::nullopt;
  ImageIndex index;
  index.bytes_ = std::move(bytes);
  index.text_at_ = sizeof header + header.records * sizeof(Record);
  index.config_bytes_ = header.config_bytes;
  std::istringstream lines{std::string(index.text(header.config_bytes, header.packs_bytes))};
  for (Pack each; lines >> each.digest >> each.bytes;) index.packs_.push_back(each);
  return index;
}

ImageIndex::Record ImageIndex::record(std::uint64_t number) const {
  return plain_at<Record>(bytes_, sizeof(Header) + number * sizeof(Record));
}

std::string_view ImageIndex::text(std::uint64_t at, std::uint64_t size) const {
  return std::string_view(bytes_).substr(text_at_ + at, size);
}

std::string_view ImageIndex::config() const { return text(0, config_bytes_); }

std::optional<ImageIndex::Record> ImageIndex::record_of(std::string_view path) const {
  const auto name_of = [this](std::uint32_t number) {
    const Record each = record(number);
    return text(each.name_at, each.name_bytes);
  };
  Record found = record(0);
  for (const auto part : std::views::split(path, '/')) {
    const std::string_view name(part);
    if (name.empty()) continue;
    if (!S_ISDIR(found.mode)) return std::nullopt;
    const auto children = std::views::iota(static_cast<std::uint32_t>(found.begin),
                                           static_cast<std::uint32_t>(found.begin + found.size));
    const auto child = std::ranges::lower_bound(children, name, {}, name_of);
    if (child == children.end() || name_of(*child) != name) return std::nullopt;
    found = record(*child);
  }
  return found;
}

std::optional<ImageIndex::File> ImageIndex::find(std::string_view path) const {
  const std::optional<Record> found = record_of(path);
  if (!found) return std::nullopt;
  return File{{found->mode, S_ISREG(found->mode) ? found->size : 0, found->modified,
               std::string(text(found->name_at + found->name_bytes, found->target_bytes)),
               found->user, found->group},
              {found->layer, found->begin}};
}

std::vector<os::TreeName> ImageIndex::list(std::string_view directory) const {
  const std::optional<Record> found = record_of(directory);
  std::vector<os::TreeName> names;
  for (std::uint64_t at = 0; found && S_ISDIR(found->mode) && at < found->size; ++at) {
    const Record each = record(found->begin + at);
    names.push_back({std::string(text(each.name_at, each.name_bytes)), each.mode & S_IFMT});
  }
  return names;
}

}  // namespace piccolo::image
