#pragma once

// The image of a host's disk as bytes, for a cache. It must have been taken after `make_durable`,
// from a disk without faults.

#include <functional>
#include <memory>
#include <string_view>

#include "piccolo/core/detail/packing.hpp"
#include "piccolo/net_sim/disk_emulation.hpp"
#include "piccolo/net_sim/disk_image.hpp"

namespace piccolo::detail {

// `pack_state` gets each `DiskNode::state`.
void pack_disk(const DiskImage& image, Packer& out, void (*pack_state)(const void*, Packer&));

// `working_folder` is as for `use_files_of_host`. The result is only valid unless `in` has failed.
DiskImage unpack_disk(Unpacker& in, std::string_view working_folder, const DiskEmulation& emulation,
                      const std::function<std::shared_ptr<void>()>& unpack_state);

}  // namespace piccolo::detail
