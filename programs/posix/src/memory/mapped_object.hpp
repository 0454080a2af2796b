#pragma once

// What a mapping shows, unless it is private anonymous memory.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/shared_pages.hpp"

namespace piccolo::posix {

class MappedObject {
 public:
  enum class Kind : std::uint8_t {
    file,
    anonymous,  // MAP_SHARED | MAP_ANONYMOUS
    segment,    // of shmget(2)
  };
  // As programs see it.
  struct Name {
    std::string path;
    std::uint64_t device = 0;
    std::uint64_t number = 0;
  };

  // For shared mappings of a file: keeps `pages`, which keep the descriptor open.
  static std::shared_ptr<const MappedObject> shared_file(Name name, int descriptor,
                                                         std::shared_ptr<void> pages);
  // For private mappings. It refers to nothing in a world, which a prepared program outlives. The
  // descriptor is of a real file at `host_path`, or of a memfd.
  static std::shared_ptr<const MappedObject> private_file(Name name, int descriptor,
                                                          std::string host_path);
  static std::shared_ptr<const MappedObject> anonymous();
  // Null if this machine has no memory for it.
  static std::shared_ptr<const MappedObject> segment(Name name, std::uint64_t size);

  MappedObject(Kind of_kind, Name with_name) noexcept;
  ~MappedObject();
  MappedObject(const MappedObject&) = delete;
  MappedObject& operator=(const MappedObject&) = delete;

  // Maps a part of it. `flags` is MAP_SHARED or MAP_PRIVATE. Returns as `map_pages`.
  std::int64_t map(std::uint64_t address, std::uint64_t size, int protection, int flags,
                   std::uint64_t offset) const noexcept;
  // A new descriptor of the file, which the caller closes; -1 if there is none.
  int open() const noexcept;
  // Where other real processes, such as a debugger, find the file.
  std::string host_path() const;
  // Whether it is a file of the simulation.
  bool can_change() const noexcept { return descriptor_ >= 0; }
  bool is_view_of_same_file(const MappedObject& other) const noexcept {
    return descriptor_ >= 0 && descriptor_ == other.descriptor_;
  }
  const std::shared_ptr<void>& pages() const noexcept { return pages_; }

  const Kind kind;
  const Name name;
  mutable unsigned unknown_code_percent = 0;  // set when its code is mapped; see `Functions`
  mutable bool has_coverage = false;          // set then too; see `CoverageMarks`

 private:
  void create_memory(std::uint64_t size);

  std::shared_ptr<void> pages_;
  std::string host_path_;
  os::FileDescriptor own_descriptor_;
  int descriptor_ = -1;  // its own, or that of `pages_`
  // Of anonymous memory or a segment. If it is not valid, the pages are in no file.
  std::optional<os::SharedPages> memory_;
  std::uint64_t segment_address_ = 0;
  std::uint64_t segment_bytes_ = 0;
};

}  // namespace piccolo::posix
