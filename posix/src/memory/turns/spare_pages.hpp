#pragma once

// Anonymous memory of a process that has ended, kept for the next start at the same addresses.
// Clearing a page costs a fraction of freeing it and taking a fault for a new one. The memory is
// inaccessible until it is reused, so no program can tell.

#include <cstdint>
#include <map>

#include "memory/map.hpp"

namespace piccolo::posix {

class SparePages {
 public:
  SparePages() = default;
  ~SparePages();
  SparePages(const SparePages&) = delete;
  SparePages& operator=(const SparePages&) = delete;

  // They must be of one real mapping, with this protection. If the simulator keeps too much
  // already, they are freed.
  void keep(Extent pages, int protection);
  // If all of these pages are spare, makes them readable, writable and zero.
  bool reuse(Extent pages);
  // Call it when something else is mapped there.
  void forget(Extent pages);

 private:
  struct Kept {
    std::uint64_t end = 0;
    std::uint64_t parked = 0;  // 0: they are in place, without permissions
  };

  std::map<std::uint64_t, Kept> kept_;  // by their first addresses
};

}  // namespace piccolo::posix
