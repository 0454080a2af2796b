#pragma once

// What a turn must look at, of one process in one `AddressRange`. A process has hundreds of areas,
// and a walk through all of them would cost more than the moves.

#include <cstdint>
#include <iterator>
#include <ranges>
#include <vector>

#include "memory/areas.hpp"

namespace piccolo::posix {

// Neighbouring areas with pages of their own, which move together. The real kernel has probably
// merged them.
struct AreaRun {
  Area& first() const noexcept { return areas.front().second; }
  std::uint64_t parked() const noexcept { return first().parked; }
  Extent with_padding() const noexcept {
    return {addresses.begin, addresses.end + first().padding};
  }
  // At 0, it is in place. The watch is `Swapper::watch_number` after a swap.
  void set_parked(std::uint64_t at, std::uint64_t watch = 0) const noexcept;
  bool was_parked_in(std::uint64_t watch) const noexcept;
  // Throws std::system_error if the real kernel refuses.
  void move(std::uint64_t from, std::uint64_t to) const;
  bool is_plain_data() const noexcept { return first().is_plain_data(); }

  std::ranges::subrange<Areas::Map::iterator> areas;
  Extent addresses;
};

// All runs of these areas.
std::vector<AreaRun> runs_of(std::ranges::subrange<Areas::Map::iterator> areas);
// The run with this area, which has pages of its own. It ends at the borders of `range`.
AreaRun run_around(Areas& areas, std::uint64_t address, Extent range);

struct TurnPlan {
  struct Step {
    AreaRun run;
    bool is_wanted = false;  // in the turn that begins
  };

  // Does nothing unless the areas have changed.
  void update(Areas& areas, Extent range);

  std::vector<Step> steps;  // by address: the runs that are in place, or may be wanted
  std::vector<CommonPages*> commons;
  std::vector<Area*> common_areas;  // in the same order

 private:
  std::uint64_t version_ = 0;
};

// Whether it is in place in each turn, and does not wait for a fault.
bool is_always_needed(const Area& area) noexcept;

}  // namespace piccolo::posix
