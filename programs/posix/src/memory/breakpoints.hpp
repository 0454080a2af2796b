#pragma once

// Breakpoints in the code of one mapping of a file, with which the scheduler stops threads. Unlike
// a jump to a stub, one fits into any instruction and can be removed while threads are stopped near
// it, but each pass costs microseconds.
//
// They belong to the pages, so all processes that share the code have them.

#include <cstdint>
#include <vector>

#include "machine/code_points.hpp"
#include "memory/map.hpp"

namespace piccolo::posix {

// Rises when code is mapped, or its breakpoints change for another process.
constinit inline thread_local std::uint64_t code_changes = 0;

class Breakpoints {
 public:
  // Replaces all. The pages begin with this offset of the file, and are writable until `clear`.
  // Points outside of them, and those that the loader has patched, are left out.
  void set(Extent pages, std::uint64_t offset, const std::vector<CodePoint>& points);
  // Instead, for pages that have none: they cannot be executed until `set` or `clear`. Most
  // libraries of a process never run, and need no points.
  void defer(Extent pages);
  bool is_deferred() const noexcept { return is_deferred_; }
  // The pages may have moved to `begin`.
  void clear(std::uint64_t begin) noexcept;

  // For these three, the pages must be where they were at `set`.
  // Null unless the processor stops at this address because of a breakpoint.
  const CodePoint* find(std::uint64_t address) const noexcept;
  void lift(const CodePoint& point) const noexcept;
  void put_back(const CodePoint& point) const noexcept;

  // What the scheduler has set them for; 0 after `clear`.
  std::uint64_t version = 0;

 private:
  std::byte& byte_of(const CodePoint& point, std::uint64_t begin) const noexcept;
  void lift_all(std::uint64_t begin) noexcept;

  Extent pages_;
  std::uint64_t offset_ = 0;
  std::vector<CodePoint> points_;
  bool is_deferred_ = false;
};

}  // namespace piccolo::posix
