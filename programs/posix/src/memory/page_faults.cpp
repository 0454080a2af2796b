// Faults that the simulated kernel repairs, so that the program never sees them.

#include <sys/mman.h>

#include <algorithm>
#include <exception>

#include "memory/address_space.hpp"
#include "memory/machine_limits.hpp"
#include "memory/write_watch.hpp"

namespace piccolo::posix {

bool AddressSpace::repair(const PageFault& fault) noexcept {
  if (fault.access == PROT_WRITE && WriteWatch::repair(fault.address)) return true;
  if (current == nullptr || fault.address >= layout::highest) return false;
  try {
    Entry* const found = current->areas_.find(fault.address);
    if (found == nullptr) return current->grow_down(fault.address);
    if (found->second.is_away()) {
      current->unpark_at_fault(*found);
      return true;
    }
    if (found->second.pages == Area::Pages::none) return current->first_use(fault.address, *found);
    return (found->second.withheld & fault.access) != 0 && current->inspect_code(fault, *found);
  } catch (const std::exception&) {
    note_lack_of_memory();
    return false;
  }
}

bool AddressSpace::first_use(std::uint64_t address, const Entry& entry) {
  if (entry.second.protection == PROT_NONE) return false;
  constexpr std::uint64_t piece_bytes = 16 * layout::mebibyte;
  const std::uint64_t aligned = address / piece_bytes * piece_bytes;
  const Extent piece{std::max(entry.first, aligned),
                     std::min(entry.second.end, aligned + piece_bytes)};
  split(piece);
  return provide_pages(piece) >= 0;
}

bool AddressSpace::grow_down(std::uint64_t address) {
  const auto above = areas_.map().upper_bound(address);
  if (above == areas_.map().end() || !above->second.grows_down) return false;
  const std::uint64_t page = address / page_bytes * page_bytes;
  if (page < layout::lowest || areas_.mapping_around(above->first).end - page > stack_bytes)
    return false;
  return map({page, above->first}, above->second) >= 0;
}

int AddressSpace::withheld_from(const Area& area) const noexcept {
  return area.object == nullptr && inspections_left_ > 0 ? area.protection & PROT_EXEC : 0;
}

// Generated code must be patched after it was written and before it runs. So its memory is either
// writable or executable, and each change is a fault. That is too slow for a JIT compiler at work,
// and ends after the first few changes: programs ask what the processor can do before they compile.
bool AddressSpace::inspect_code(const PageFault& fault, Entry& entry) {
  auto& [begin, area] = entry;
  make_own(entry);
  const std::uint64_t size = area.end - begin;
  if (fault.access == PROT_EXEC && inspections_left_ > 0) {
    --inspections_left_;
    require_pages(protect_pages(begin, size, PROT_READ | PROT_WRITE));
    for (const Extent used : used_pages(begin, size))
      patch_processor_queries(bytes_at(used.begin, used.size()));
    const std::uint64_t start = std::max(begin, fault.instruction);
    patch_function(bytes_at(start, area.end - start));
  }
  const int other = fault.access == PROT_EXEC ? PROT_WRITE : PROT_EXEC;
  area.withheld = inspections_left_ > 0 ? area.protection & other : 0;
  return protect_pages(begin, size, area.real_protection()) >= 0;
}

}  // namespace piccolo::posix
