#pragma once

// What images of a disk (disk_image.hpp) need from the emulation that owns `DiskNode::state`.

#include <cstdint>
#include <memory>
#include <string>

#include "piccolo/net_sim/disk_node.hpp"

namespace piccolo {

struct FileAttributes {
  std::uint32_t mode = 0;  // with the type
  std::string link_target = {};
  std::string real_path = {};  // see `ChangedFile`
  std::uint64_t real_size = 0;
  std::uint64_t hash_of_rest = 0;
  bool is_as_on_real_machine = false;
};

// Each node has a state.
struct DiskEmulation {
  FileAttributes (*attributes_of)(const DiskNode& node) = nullptr;
  // Whether anything was ever changed, also if that was undone, and also a time.
  bool (*was_touched)(const DiskNode& node) = nullptr;
  // The state for a copy of the node. The copy has its entries, but may lack untouched old ones.
  std::shared_ptr<void> (*copy_state)(const DiskNode& node, const DiskNode& copy) = nullptr;
  // Where the content of a `real_path` is stored on this machine; empty if it cannot be read.
  std::string (*file_with_content)(const std::string& real_path) = nullptr;
};

}  // namespace piccolo
