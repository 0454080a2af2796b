// A durable disk has no history that a run could notice: the order of its changes only matters
// among those that a power loss can undo. So the bytes have what it contains, and unpacking writes
// that to a new disk as one change.

#include "piccolo/net_sim/detail/packed_image.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "disk/volume.hpp"

namespace piccolo::detail {
namespace {

using PageRuns = std::vector<DiskFile::Pages>;

constexpr std::array<char, DiskFile::page_bytes> page_of_zeros{};
constexpr std::uint64_t order_of_unpacking = 1;

void find_pages_with_space(const DiskFile& file, DiskFile::Pages range, PageRuns& found) {
  const std::uint64_t missing = file.missing_pages(range);
  if (missing == 0) found.push_back(range);
  if (missing == 0 || missing == range.end - range.begin) return;
  const std::uint64_t middle = range.begin + (range.end - range.begin) / 2;
  find_pages_with_space(file, {range.begin, middle}, found);
  find_pages_with_space(file, {middle, range.end}, found);
}

// Each page with data follows its offset, and the size ends that list. Zeros are left out.
void pack_file(const DiskFile& file, Packer& out) {
  out(file.size(), file.was_changed(), file.committed() > 0);
  std::uint64_t data_pages = 0;
  std::array<char, DiskFile::page_bytes> page{};
  for (std::uint64_t at = file.next_data(0); at < file.size();
       at = file.next_data(at + page.size()), ++data_pages) {
    const std::string_view data(page.data(),
                                file.read(at, std::as_writable_bytes(std::span(page))));
    out(at, data == std::string_view(page_of_zeros.data(), data.size()) ? "" : data);
  }
  PageRuns with_space;
  if (file.used_pages() > data_pages)
    find_pages_with_space(file, {0, UINT64_MAX / page.size()}, with_space);
  out(file.size(), with_space);
}

std::shared_ptr<DiskFile> unpack_file(Unpacker& in) {
  std::uint64_t size = 0;
  bool was_changed = false;
  bool is_committed = false;
  in(size, was_changed, is_committed);
  const ChangeStamp stamp{is_committed ? order_of_unpacking : 0, {}};
  DiskFile file(stamp);
  std::uint64_t at = 0;
  for (in(at); at < size && !in.has_failed(); in(at)) {
    std::string_view data;
    in(data);
    if (data.empty()) data = {page_of_zeros.data(), std::min(size - at, page_of_zeros.size())};
    file.write(at, std::as_bytes(std::span(data)), stamp);
    file.sync();
  }
  if (was_changed && size == 0) file.resize(1, stamp);  // an emptied file counts as changed
  if (!was_changed && file.size() > 0) {                // the copy of a real file
    std::vector<std::byte> content(file.size());
    file.read(0, content);
    file = DiskFile(content);
  }
  file.resize(size, stamp);
  file.sync();
  PageRuns with_space;
  in(with_space);
  for (const DiskFile::Pages each : with_space) file.reserve(each);
  return std::make_shared<DiskFile>(file);  // a copy has no buffers for undoing
}

// A node with several names is packed at the first, and later only has its number.
struct NodePacker {
  void pack(const DiskNode& node) {
    out(node.names, node.subdirectories, node.old_entries, node.state != nullptr,
        node.file != nullptr, std::uint64_t{node.entries.size()});
    if (node.state != nullptr) pack_state(node.state.get(), out);
    if (node.file != nullptr) pack_file(*node.file, out);
    for (const auto& [name, child] : node.entries) {
      out(name, child->number);
      if (packed.insert(child->number).second) pack(*child);
    }
  }

  Packer& out;
  void (*pack_state)(const void*, Packer&);
  std::set<std::uint64_t> packed = {};
};

struct NodeUnpacker {
  void unpack(DiskNode& node) {
    bool has_state = false;
    bool has_file = false;
    std::uint64_t entries = 0;
    in(node.names, node.subdirectories, node.old_entries, has_state, has_file, entries);
    if (has_state) node.state = unpack_state();
    if (has_file) node.file = unpack_file(in);
    for (; entries > 0 && !in.has_failed(); --entries) {
      std::string name;
      std::uint64_t number = 0;
      in(name, number);
      DiskNodePtr& child = nodes[number];
      if (child == nullptr) {
        child = std::make_shared<DiskNode>();
        child->number = number;
        unpack(*child);
      }
      node.entries.emplace(std::move(name), child);
    }
  }

  Unpacker& in;
  const std::function<std::shared_ptr<void>()>& unpack_state;
  std::map<std::uint64_t, DiskNodePtr> nodes = {};
};

std::uint64_t take_node_number(Volume& volume) { return volume.create({}, true, "", {})->number; }

}  // namespace

void pack_disk(const DiskImage& image, Packer& out, void (*pack_state)(const void*, Packer&)) {
  out(image.volume != nullptr);
  if (image.volume == nullptr) return;
  Volume volume = *image.volume;  // shares the nodes
  const auto& [used, spare, inodes, removed, was_full] = volume.space;
  out(used, spare, inodes, removed, was_full, take_node_number(volume) - 1);
  NodePacker{out, pack_state}.pack(*volume.root());
}

DiskImage unpack_disk(Unpacker& in, std::string_view working_folder, const DiskEmulation& emulation,
                      const std::function<std::shared_ptr<void>()>& unpack_state) {
  bool has_volume = false;
  in(has_volume);
  if (!has_volume) return {};
  const auto volume = std::make_shared<Volume>(working_folder);
  volume->emulation = &emulation;
  auto& [used, spare, inodes, removed, was_full] = volume->space;
  std::uint64_t last_number = 0;
  in(used, spare, inodes, removed, was_full, last_number);
  // Programs see the numbers of new files, so those of removed ones stay used.
  for (std::uint64_t taken = volume->root()->number; taken < last_number;)
    taken = take_node_number(*volume);
  volume->commit(volume->stamp({}).order);  // at least `order_of_unpacking`
  NodeUnpacker{in, unpack_state}.unpack(*volume->root());
  return {volume};
}

}  // namespace piccolo::detail
