#pragma once

// Anonymous memory of a process that has ended, kept for the next start at the same addresses.
// Clearing a page costs a fraction of freeing it and taking a fault for a new one. The memory is
// inaccessible until it is reused, except for that of `keep_open`.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "memory/map.hpp"

namespace piccolo::posix {

class SparePages {
 public:
  SparePages() = default;
  ~SparePages();
  SparePages(const SparePages&) = delete;
  SparePages& operator=(const SparePages&) = delete;

  // They have this protection. If the simulator keeps too much
  // already, they are freed.
  void keep(Extent pages, int protection);
  // For pages that can be read and written, in the order of their addresses. They stay so until
  // `close` or `take_open`, which saves two system calls if the same program starts again.
  void keep_open(Extent pages) { open_.push_back(pages); }
  // Gives up the wanted ones, with their old content, and closes the others.
  std::vector<Extent> take_open(const std::function<bool(Extent)>& is_wanted);
  void close();

  // If all of these pages are spare, makes them readable, writable and zero.
  bool reuse(Extent pages);
  // For a new mapping that can be read and written: replaces parts of it by spare pages of zeros.
  void reuse_within(Extent pages);
  // Call it when something else is mapped there.
  void forget(Extent pages) { remove(pages, false); }

 private:
  struct Kept {
    std::uint64_t end = 0;
    std::uint64_t parked = 0;  // 0: they are in place, without permissions
  };

  void remove(Extent pages, bool also_parked);

  std::map<std::uint64_t, Kept> kept_;  // by their first addresses
  std::vector<Extent> open_;
};

}  // namespace piccolo::posix
