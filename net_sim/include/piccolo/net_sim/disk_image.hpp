#pragma once

// What existing programs have changed on the disk of a host, as a value. Files of the real machine
// that they have not changed are no part of it, and neither is /dev/shm.

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "piccolo/net_sim/observer.hpp"

namespace piccolo {

class Volume;
class World;

// Cheap to copy. It outlives its world, and belongs to one thread.
struct DiskImage {
  std::shared_ptr<const Volume> volume;  // null: no program has used the disk
};

// Turns the stores to shared mappings into writes now, instead of at a later time. This can change
// what a later power loss leaves.
void collect_stores(World& world, HostId host);
// The next two functions include `collect_stores`. They take no virtual time, no fault affects
// them, and programs may be running.
void make_durable(World& world, HostId host);
// The files as programs see them now. The host may be without power.
DiskImage take_image(World& world, HostId host);
// The same for the `Env::storage` of a program in C++, which has a directory of its own.
DiskImage take_image_of_process(World& world, ProcessId process);
// Gives the host these files, all durable. If a program has used its disk, the host must be without
// power, and the disk is replaced.
void restore_image(World& world, HostId host, const DiskImage& image);
// The same for the `Env::storage` of a program in C++.
void restore_image_of_process(World& world, ProcessId process, const DiskImage& image);

struct ChangedFile {
  enum class Type : std::uint8_t { regular, directory, symbolic_link, special, removed };

  std::string path;  // relative if it is in the working directory, otherwise absolute
  Type type = Type::regular;
  std::uint32_t permissions = 0;
  std::uint64_t size = 0;  // of a regular file
  std::string link_target = {};
  // The real file that has its content, if it was only moved or given other attributes.
  std::string real_path = {};
  // Covers all of this, the content, hard links, extended attributes, and a modification time that
  // a program has set. Other times and inode numbers do not count.
  std::uint64_t hash = 0;

  bool operator==(const ChangedFile&) const = default;
};

// A directory comes before its files, and names are sorted. Real directories are only listed if
// they were moved or given other attributes.
std::vector<ChangedFile> changed_files(const DiskImage& image);
// Equal for images with equal `changed_files`.
std::uint64_t hash_image(const DiskImage& image);

struct WriteLimits {
  std::uint64_t bytes = std::uint64_t{1} << 30U;  // holes do not count
  std::uint64_t files = 100'000;
};

// Writes the changed files into a real directory, which is created and must be empty. Those outside
// of the working directory go to `_root` in it. Only creates directories and regular files, without
// set-id bits and readable for their owner. Returns a line for each file that it left out (links,
// pipes, removed files, those beyond the limits), or one line that says why it failed.
std::expected<std::vector<std::string>, std::string> write_image(const DiskImage& image,
                                                                 const std::string& directory,
                                                                 const WriteLimits& limits = {});

}  // namespace piccolo
