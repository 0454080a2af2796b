// Processes with memory in the same `AddressRange` take turns at it. Moving memory changes the page
// tables only, but costs a microsecond or more for each area. So what is the same for both
// processes stays in place (`CommonPages`), and what a process seldom uses stays parked until it
// does (`UseInTurns`). A parent and its child swap the bytes of small areas instead.

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <iterator>
#include <utility>

#include "machine/debug_hooks.hpp"
#include "machine/guard.hpp"
#include "memory/address_space.hpp"
#include "memory/machine_limits.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

using AreaIterator = Areas::Map::iterator;

bool has_own_pages(const Area& area) noexcept {
  return area.pages != Area::Pages::none && area.common == nullptr;
}

// Calls `use` for the areas with pages of their own. Neighbours that the real kernel has probably
// merged come together.
template <class Use>
void for_each_run(std::ranges::subrange<AreaIterator> areas, Use use) {
  const auto follows = [](const Areas::Map::value_type& first, const Areas::Map::value_type& next) {
    const Area& area = first.second;
    const std::uint64_t parked = area.parked == 0 ? 0 : area.parked + (area.end - first.first);
    return area.end == next.first && next.second.parked == parked && has_own_pages(next.second) &&
           area.pages == Area::Pages::anonymous && next.second.pages == area.pages &&
           next.second.real_protection() == area.real_protection();
  };
  for (auto first = areas.begin(); first != areas.end();) {
    auto next = std::next(first);
    if (has_own_pages(first->second)) {
      while (next != areas.end() && follows(*std::prev(next), *next)) ++next;
      use(std::ranges::subrange(first, next), Extent{first->first, std::prev(next)->second.end});
    }
    first = next;
  }
}

void move_run(std::ranges::subrange<AreaIterator> run, Extent addresses, std::uint64_t from,
              std::uint64_t to) {
  if (move_pages(from, addresses.size(), to) >= 0) return;
  for (const auto& [begin, area] : run) {
    const std::uint64_t skipped = begin - addresses.begin;
    require_pages(move_pages(from + skipped, area.end - begin, to + skipped));
  }
}

// A debugger reads memory without faults.
bool is_needed_in_turn(Area& area) noexcept {
  return area.is_shared || (area.protection & PROT_EXEC) != 0 || debug_hooks != nullptr ||
         area.use.is_likely_in_new_turn();
}

// Two moves cost more than comparing this many bytes.
constexpr std::uint64_t largest_swapped = 16 * page_bytes;

bool is_plain_data(const Area& area) noexcept {
  return area.pages == Area::Pages::anonymous && area.common == nullptr &&
         area.real_protection() == (PROT_READ | PROT_WRITE);
}

// Most pages of a library's data are the same in forked processes.
void swap_pages(std::uint64_t one, std::uint64_t other, std::uint64_t size) noexcept {
  std::array<std::byte, page_bytes> saved;  // NOLINT(*-member-init): it is written first
  for (std::uint64_t at = 0; at < size; at += page_bytes) {
    std::byte* const first = bytes_at(one + at, page_bytes).data();
    std::byte* const second = bytes_at(other + at, page_bytes).data();
    if (std::memcmp(first, second, page_bytes) == 0) continue;
    std::memcpy(saved.data(), first, page_bytes);
    std::memcpy(first, second, page_bytes);
    std::memcpy(second, saved.data(), page_bytes);
  }
}

// Spare memory would grow to all pages that any start has used. So now and then, that of a process
// is freed. The period is a prime, so that each of the programs of a world has its turn.
bool is_time_to_free() noexcept {
  constexpr unsigned period = 47;
  thread_local unsigned ends = 0;
  return ++ends % period == 0;
}

// Neighbours need only one system call.
void free_parked(std::vector<Extent> all) noexcept {
  std::ranges::sort(all, {}, &Extent::begin);
  for (auto next = all.begin(); next != all.end();) {
    Extent joined = *next++;
    while (next != all.end() && next->begin == joined.end) joined.end = (next++)->end;
    unmap_pages(joined.begin, joined.size());
    return_parking(joined.begin, joined.size());
  }
}

// Stops at the first page after the end of a file.
void copy_bytes(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept {
  static_cast<void>(copy_to_program(to, bytes_at(from, size)));
}

// Maps a copy of the pages of an area, which are at `from`. Returns what kind they are.
Area::Pages copy_pages(const Area& area, Extent from, std::uint64_t to) {
  const std::uint64_t size = from.size();
  if (area.is_shared) {
    require_pages(share_pages(from.begin, size, to));
    return area.pages;
  }
  // For the data of a library, a copy is faster than a fault for each page.
  const bool maps_file =
      area.pages == Area::Pages::file && (area.object->can_change() || size > 4 * layout::mebibyte);
  constexpr int writable = PROT_READ | PROT_WRITE;
  require_pages(maps_file ? area.object->map(to, size, writable, MAP_PRIVATE, area.offset)
                          : map_pages(to, size, writable, MAP_PRIVATE | MAP_ANONYMOUS));
  const int protection = area.real_protection();
  if (protection == PROT_NONE) require_pages(protect_pages(from.begin, size, PROT_READ));
  if (area.pages == Area::Pages::file && !maps_file) {
    copy_bytes(from.begin, size, to);
  } else {
    for (const Extent used : used_pages(from.begin, size))
      copy_bytes(used.begin, used.size(), to + used.begin - from.begin);
  }
  if (protection == PROT_NONE) require_pages(protect_pages(from.begin, size, PROT_NONE));
  if (protection != writable) require_pages(protect_pages(to, size, protection));
  return maps_file ? Area::Pages::file : Area::Pages::anonymous;
}

}  // namespace

// ---- turns ----

void AddressSpace::take_turn() {
  current = nullptr;
  for (const auto& range : ranges_) {
    if (range->present != this) exchange(*range);
  }
  if (has_sparse_areas_) clear_sparse_areas();
  current = this;
}

// The first use of a piece must be a fault, and not reach the pages of another process.
void AddressSpace::clear_sparse_areas() {
  has_sparse_areas_ = true;
  for (const auto& [begin, claimed] : AddressRange::away_from_homes()) {
    const std::shared_ptr<AddressRange> range = claimed.lock();
    if (range == nullptr || range->present == this) continue;
    const auto is_accessible = [](const Entry& each) {
      return each.second.protection != PROT_NONE;
    };
    if (std::ranges::any_of(areas_.in(range->extent), is_accessible)) join_ranges(range->extent);
  }
}

bool AddressSpace::join_ranges(Extent addresses) {
  for (std::uint64_t at = addresses.begin; at < addresses.end;
       at = AddressRange::extent_around(at).end) {
    const auto has_it = [at](const auto& each) { return each->extent.contains(at); };
    if (std::ranges::any_of(ranges_, has_it)) continue;
    std::shared_ptr<AddressRange> range = AddressRange::containing(at);
    if (range == nullptr) return false;
    ++range->members;
    exchange(*ranges_.emplace_back(std::move(range)));
  }
  return true;
}

AddressRange& AddressSpace::range_of(std::uint64_t address) const noexcept {
  return **std::ranges::find_if(
      ranges_, [address](const auto& each) { return each->extent.contains(address); });
}

void AddressSpace::exchange(AddressRange& range) {
  if (range.present != nullptr) {
    swap_small_runs(range);
    range.present->park(range);
  }
  range.present = this;
  for (auto next = range.common_in_place.begin(); next != range.common_in_place.end();) {
    CommonPages* const common = *next++;
    const Entry* const own = areas_.find(common->address());
    if (own == nullptr || own->second.common.get() != common) common->park();
  }
  unpark(range.extent, &is_needed_in_turn);
}

// A fork and an exit use the data of all libraries. Other processes leave most of it parked.
// Like `SparePages`, this leaves pages of zeros where a process has written nothing.
void AddressSpace::swap_small_runs(AddressRange& range) {
  if (account.is_exact || range.present->account.is_exact || debug_hooks != nullptr) return;
  const bool is_parent_and_child =
      parent_.lock().get() == range.present || range.present->parent_.lock().get() == this;
  if (!is_parent_and_child) return;
  for_each_run(range.present->areas_.in(range.extent), [&](auto leaving, Extent addresses) {
    if (addresses.size() > largest_swapped || leaving.front().second.parked != 0) return;
    const auto coming = areas_.in(addresses);
    const auto matches = [](const Entry& one, const Entry& other) {
      return one.first == other.first && one.second.end == other.second.end &&
             is_plain_data(one.second) && is_plain_data(other.second) && other.second.parked != 0;
    };
    if (!std::ranges::equal(leaving, coming, matches)) return;
    auto left = leaving.begin();
    for (auto& [begin, area] : coming) {
      swap_pages(begin, area.parked, area.end - begin);
      (left++)->second.parked = std::exchange(area.parked, 0);
      area.use.is_likely_in_new_turn();
    }
  });
}

void AddressSpace::park(AddressRange& range) {
  for_each_run(areas_.in(range.extent), [](auto run, Extent addresses) {
    if (run.front().second.parked != 0) return;
    const std::uint64_t to = take_parking(addresses);
    move_run(run, addresses, addresses.begin, to);
    for (auto& [begin, area] : run) area.parked = to + begin - addresses.begin;
  });
}

void AddressSpace::unpark(Extent wanted, bool (*is_needed)(Area&) noexcept) {
  const auto must_move = [is_needed](Entry& each) {
    return each.second.is_away() && (is_needed == nullptr || is_needed(each.second));
  };
  const auto areas = areas_.in(wanted);
  for (Entry& each : areas) {
    if (each.second.common != nullptr && must_move(each)) each.second.common->move_in();
  }
  for_each_run(areas, [&](auto run, Extent addresses) {
    if (std::ranges::none_of(run, must_move)) return;
    const std::uint64_t from = run.front().second.parked;
    home()->spare.forget(addresses);
    move_run(run, addresses, from, addresses.begin);
    return_parking(from, addresses.size());
    for (auto& [begin, area] : run) area.parked = 0;
  });
}

// Before this process changes the area, it gets a copy.
void AddressSpace::make_own(Entry& entry) {
  auto& [begin, area] = entry;
  const std::shared_ptr<CommonPages> common = std::move(area.common);
  if (common == nullptr) return;
  common->clear_breakpoints();
  if (common.use_count() == 1) return common->disown();
  const std::uint64_t from = common->park();
  area.pages = copy_pages(area, {from, from + area.end - begin}, begin);
}

void AddressSpace::share_low_constants(const FileVersion& file) {
  AddressRange& range = range_of(layout::lowest);
  auto& [stubs_begin, stubs] = areas_.in(range.extent).back();
  stubs.protection = PROT_READ | PROT_EXEC;
  require_pages(protect_pages(stubs_begin, stubs.end - stubs_begin, stubs.protection));
  low_stubs_ = {};
  for (auto& [begin, area] : areas_.in(range.extent)) {
    if ((area.protection & PROT_WRITE) != 0 || area.pages == Area::Pages::none) continue;
    const Extent addresses{begin, area.end};
    std::weak_ptr<CommonPages>& known = range.constants[{file, begin}];
    area.common = known.lock();
    if (area.common == nullptr)
      known = area.common = std::make_shared<CommonPages>(range, addresses);
    area.common->move_in();
  }
}

// ---- copies ----

AddressSpace::AddressSpace(const AddressSpace& forked_from)
    : MemorySettings(forked_from),
      std::enable_shared_from_this<AddressSpace>(forked_from),
      ranges_(forked_from.ranges_),
      heap_(forked_from.heap_),
      stubs_(forked_from.stubs_),
      has_sparse_areas_(forked_from.has_sparse_areas_),
      inspections_left_(forked_from.inspections_left_) {
  locks_new_mappings = false;
  for (const auto& range : ranges_) ++range->members;
}

std::shared_ptr<AddressSpace> AddressSpace::fork() {
  move_in();
  unpark({0, layout::highest});
  const std::shared_ptr<AddressSpace> forked(new AddressSpace(*this));
  forked->parent_ = weak_from_this();
  for (auto& [begin, area] : areas_.in({0, layout::highest})) {
    if (!area.is_forked) continue;
    const Extent addresses{begin, area.end};
    const bool stays_same = area.is_shared || (area.protection & PROT_WRITE) == 0;
    if (has_own_pages(area) && stays_same && !area.is_wiped_on_fork)
      area.common = std::make_shared<CommonPages>(range_of(begin), addresses);
    Area copy = area;
    copy.is_locked = false;
    copy.use = {};
    if (area.is_wiped_on_fork) {
      copy.pages = Area::Pages::none;
      copy.common = nullptr;
      forked->has_sparse_areas_ = true;
    } else if (has_own_pages(area)) {
      copy.parked = take_parking(addresses);
      copy.pages = copy_pages(area, addresses, copy.parked);
    }
    forked->areas_.add(begin, std::move(copy));
  }
  return forked;
}

std::shared_ptr<AddressSpace> AddressSpace::start_copy() {
  const std::shared_ptr<AddressSpace> started(new AddressSpace(*this));
  for (const auto& [begin, area] : areas_.map()) {
    Area& copy = started->areas_.add(begin, area);
    if (has_own_pages(area)) copy.pages = Area::Pages::none;
    copy.parked = 0;
  }
  started->move_in();
  started->unpark({0, layout::highest});
  const bool is_first = !content_;
  if (is_first) content_.emplace();
  for (const auto& [begin, area] : areas_.map()) {
    if (!has_own_pages(area)) continue;
    const Extent from{area.parked, area.parked + area.end - begin};
    Area& copy = started->areas_.find(begin)->second;
    if (area.pages != Area::Pages::anonymous || (area.real_protection() & PROT_WRITE) == 0) {
      started->range_of(begin).spare.forget({begin, area.end});
      copy.pages = copy_pages(area, from, begin);
      continue;
    }
    require_pages(started->map_anonymous({begin, area.end}, area.real_protection()));
    copy.pages = Area::Pages::anonymous;
    if (!is_first) continue;
    for (const Extent used : used_pages(from.begin, from.size()))
      content_->push_back({begin + used.begin - from.begin, begin + used.end - from.begin});
  }
  for (const Extent used : *content_) {
    const auto& [begin, area] = *areas_.find(used.begin);
    copy_bytes(area.parked + used.begin - begin, used.size(), used.begin);
  }
  return started;
}

// ---- the end ----

// NOLINTNEXTLINE(bugprone-exception-escape): only if this machine is out of memory
void AddressSpace::free_pages(AddressRange& range) noexcept {
  const bool is_in_place = range.present == this;
  if (is_in_place) range.present = nullptr;
  // If one member is left at home, it is probably the prepared program.
  const bool keeps = &range == home().get() && range.members == 1 &&
                     reached_limit == MachineLimit::none && !is_time_to_free();
  std::vector<Extent> parked;
  for_each_run(areas_.in(range.extent), [&](auto run, Extent addresses) {
    if (const std::uint64_t at = run.front().second.parked; at != 0)
      return parked.push_back({at, at + addresses.size()});
    if (range.members == 0) return;  // the range ends too
    if (!keeps || run.front().second.pages != Area::Pages::anonymous)
      return static_cast<void>(reserve_pages(addresses.begin, addresses.size()));
    for (const auto& [begin, area] : run)
      range.spare.keep({begin, area.end}, area.real_protection());
  });
  free_parked(std::move(parked));
  // Or a wild pointer in a later run would find the code of a prepared program at a low address.
  if (!is_in_place || &range == home().get() || range.members == 0) return;
  while (!range.common_in_place.empty()) (*range.common_in_place.begin())->park();
}

// The parent probably runs next. It also clears the breakpoints in their common code at its own
// end, so it need not set them again after each child.
void AddressSpace::hand_back_to(AddressSpace& parent) {
  if (home()->present == this && reached_limit == MachineLimit::none) parent.exchange(*home());
  if (breakpoint_version_ == 0 || parent.breakpoint_version_ == 0) return;
  breakpoint_version_ = 0;
  for (const auto& [begin, area] : areas_.map()) {
    if (area.common == nullptr || area.common->breakpoints.version == 0) continue;
    const Entry* const same = parent.areas_.find(begin);
    if (same == nullptr || same->second.common != area.common) area.common->clear_breakpoints();
  }
}

// NOLINTNEXTLINE(bugprone-exception-escape): only if this machine is out of memory
AddressSpace::~AddressSpace() {
  if (current == this) current = nullptr;
  if (const std::shared_ptr<AddressSpace> parent = parent_.lock()) hand_back_to(*parent);
  clear_breakpoints();
  for (const auto& range : ranges_) {
    --range->members;
    free_pages(*range);
  }
}

}  // namespace piccolo::posix
