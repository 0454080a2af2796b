#pragma once

// What a process has mapped, by address: the kernel's list of its memory. An area that has pages
// lies in one `AddressRange`. Neighbours are never merged, although programs see them as one
// mapping.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <ranges>
#include <string_view>

#include "memory/map.hpp"
#include "memory/mapped_object.hpp"

namespace piccolo::posix {

class CommonPages;

// What a program has asked for.
struct Mapping {
  bool operator==(const Mapping&) const = default;

  int protection = 0;
  std::shared_ptr<const MappedObject> object = nullptr;  // null for private anonymous memory
  bool is_shared = false;
  bool may_write = true;
  bool grows_down = false;
  bool is_locked = false;
  bool is_forked = true;          // MADV_DONTFORK
  bool is_wiped_on_fork = false;  // MADV_WIPEONFORK
  int policy = 0;                 // of mbind(2)
  std::string_view label = {};    // "[heap]"
};

// Predicts whether a process uses a parked area in its next turn. Moving it in and out again costs
// about three times as much as the fault that tells that it is needed.
class UseInTurns {
 public:
  bool is_likely_in_new_turn() noexcept {
    if (turns_in_place_ == 0) {
      turns_away_ = turns_away_ == 0 ? 1 : 2;
      return false;
    }
    --turns_in_place_;
    return true;
  }
  // Only a fault changes the prediction.
  bool is_idle() const noexcept { return turns_in_place_ == 0 && turns_away_ == 2; }
  bool has_been_missed() const noexcept { return last_stay_ != 0; }  // in the turn after a use
  void note_fault() noexcept {
    constexpr unsigned turns_min = 15;
    constexpr unsigned turns_max = 255;
    const unsigned longer = std::clamp(2U * last_stay_ + 1, turns_min, turns_max);
    turns_in_place_ = last_stay_ = static_cast<std::uint8_t>(turns_away_ <= 1 ? longer : 0);
    turns_away_ = 0;
  }
  // A fork and an exit use the data of all libraries.
  void note_fork() noexcept { turns_in_place_ = std::max(turns_in_place_, turns_after_fork); }

 private:
  static constexpr std::uint8_t turns_after_fork = 4;  // most forked processes end before that

  // Until it is left away, to see if it is still used.
  std::uint8_t turns_in_place_ = turns_after_fork;
  std::uint8_t last_stay_ = 0;
  std::uint8_t turns_away_ = 0;  // since its last use, up to 2
};

struct Area : Mapping {
  // What the real kernel has mapped for it.
  enum class Pages : std::uint8_t {
    none,       // it is all zeros, and gets pages when it becomes accessible or is first used
    anonymous,  // can be a copy of a file
    file,
    shared,
  };

  enum class Part : std::uint8_t {
    any,
    stubs,           // only the simulator writes them
    depth_of_stack,  // does not move with the top of the main stack
  };

  // Whether programs see one mapping if this area follows `before`, which begins at `begin`.
  bool continues(std::uint64_t begin, const Area& before) const noexcept;
  int real_protection() const noexcept;
  bool is_away() const noexcept;
  // Its own anonymous pages, which can be read and written.
  bool is_plain_data() const noexcept;
  bool has_own_pages() const noexcept { return pages != Pages::none && common == nullptr; }

  std::uint64_t end = 0;
  std::uint64_t offset = 0;  // in the object
  bool is_populated = false;
  Pages pages = Pages::none;
  int withheld = 0;                   // permissions whose first use must be a fault
  std::uint64_t parked = 0;           // the address of its pages, if they are away
  std::uint64_t padding = 0;          // inaccessible bytes that move with it; see padded_heap.cpp
  std::uint64_t parked_in_watch = 0;  // see `Swapper`
  std::shared_ptr<CommonPages> common = nullptr;  // exactly its pages, if others have them too
  UseInTurns use = {};
  Part part = Part::any;
  bool begins_real_mapping = false;  // as a move has found; only a hint
};

class Areas {
 public:
  using Map = std::map<std::uint64_t, Area>;  // by their first addresses

  // The addresses must be free.
  Area& add(std::uint64_t begin, Area area);
  // No area may cross the borders.
  void remove(Extent addresses);
  // Makes this address the border of areas.
  void split(std::uint64_t address);

  // The area with this address, or null.
  const Map::value_type* find(std::uint64_t address) const noexcept;
  Map::value_type* find(std::uint64_t address) noexcept;
  // The areas that have any of these addresses.
  std::ranges::subrange<Map::iterator> in(Extent addresses) noexcept;
  std::ranges::subrange<Map::const_iterator> in(Extent addresses) const noexcept;
  // The first of these addresses that has no area with all these permissions, or else their end.
  std::uint64_t first_gap(Extent addresses, int protection = 0) const noexcept;
  // All of the mapping that a program sees at this mapped address.
  Extent mapping_around(std::uint64_t address) const noexcept;

  const Map& map() const noexcept { return map_; }

  // Rises with each of the changes above. Call `note_change` for one of an area's pages or
  // permissions, apart from the moves of a turn.
  std::uint64_t version() const noexcept { return version_; }
  void note_change() noexcept { ++version_; }

 private:
  Map map_;
  std::uint64_t version_ = 1;
};

}  // namespace piccolo::posix
