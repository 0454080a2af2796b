#pragma once

// For `piccolo::programs`, which keeps the first disks of hosts in a cache.

#include "piccolo/core/detail/packing.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::detail {

// The image must have been taken after `make_durable`, from a disk without faults.
void pack_image(const DiskImage& image, Packer& out);
// For the current base tree. `first` is the first program that has used the disk. The result is
// only valid unless `in` has failed.
DiskImage unpack_image(Unpacker& in, const posix::Executable& first);

// What programs can learn about the real processor: the features that it lacks.
void pack_processor(Packer& out);

}  // namespace piccolo::detail
