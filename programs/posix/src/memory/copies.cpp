// Copies of an address space, and its end.

#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "machine/guard.hpp"
#include "memory/address_space.hpp"
#include "memory/machine_limits.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

// Spare memory would grow to all pages that any start has used. So now and then, that of a process
// is freed. The period is a prime, so that each of the programs of a world has its turn.
bool is_time_to_free() noexcept {
  constexpr unsigned period = 47;
  thread_local unsigned ends = 0;
  return ++ends % period == 0;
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

// Copying everything into reused pages is cheaper than page faults, unless few pages are in use.
bool is_worth_copying_whole(Extent pages) {
  if (pages.size() <= largest_swapped) return true;
  if (pages.size() > largest_reused) return false;
  std::uint64_t used = 0;
  for (const Extent each : used_pages(pages.begin, pages.size())) used += each.size();
  return 4 * used >= pages.size();
}

void copy_all(std::uint64_t from, Extent to) noexcept {
  std::memcpy(bytes_at(to.begin, to.size()).data(), bytes_at(from, to.size()).data(), to.size());
}

bool stays_same(const Area& area) noexcept {
  return area.is_shared || (area.protection & PROT_WRITE) == 0 || area.part == Area::Part::stubs;
}

bool is_copied_by_fork(const Areas::Map::value_type& entry) noexcept {
  return entry.second.is_forked && !entry.second.is_wiped_on_fork;
}

}  // namespace

// Before this process changes the area, it gets a copy.
void AddressSpace::make_own(Entry& entry) {
  auto& [begin, area] = entry;
  areas_.note_change();
  const std::shared_ptr<CommonPages> common = std::move(area.common);
  if (common == nullptr) return;
  common->clear_breakpoints();
  if (common.use_count() == 1) return common->disown();
  const std::uint64_t from = common->park();
  area.pages = copy_pages(area, {from, from + area.end - begin}, begin);
}

CallStubs& AddressSpace::own_stubs() {
  move_in();
  if (Entry* const found = areas_.find(home()->extent.begin + layout::stubs)) make_own(*found);
  return stubs_;
}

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

// Most processes only use the top of their stack, which is small enough to be swapped.
void AddressSpace::split_stack() {
  constexpr std::uint64_t top_bytes = 16 * page_bytes;
  Entry* const stack = areas_.find(arguments.begin);
  if (stack == nullptr || stack->second.label != "[stack]" || !may_share_pages() ||
      stack->second.part != Area::Part::any || !stack->second.has_own_pages() ||
      stack->second.end - stack->first <= largest_swapped)
    return;
  const Extent depth{stack->first, stack->second.end - top_bytes};
  areas_.split(depth.end);
  stack->second.part = Area::Part::depth_of_stack;
  if (!used_pages(depth.begin, depth.size()).empty()) return;
  require_pages(reserve_pages(depth.begin, depth.size()));
  stack->second.pages = Area::Pages::none;
}

std::shared_ptr<AddressSpace> AddressSpace::fork() {
  move_in();
  unpark({0, layout::highest});
  split_stack();
  const std::shared_ptr<AddressSpace> forked(new AddressSpace(*this));
  forked->parent_ = weak_from_this();
  for (auto& [begin, area] : areas_.in({0, layout::highest})) {
    if (!area.is_forked) continue;
    if (area.has_own_pages() && stays_same(area) && !area.is_wiped_on_fork)
      area.common = std::make_shared<CommonPages>(range_of(begin), Extent{begin, area.end});
    area.use.note_fork();
    Area& copy = forked->areas_.add(begin, area);
    copy.is_locked = false;
    copy.use = {};
    copy.begins_real_mapping = false;
    copy.padding = 0;
    if (area.is_wiped_on_fork) {
      copy.common = nullptr;
      forked->has_sparse_areas_ = true;
    }
    if (copy.common == nullptr) copy.pages = Area::Pages::none;
  }
  for (const auto& range : ranges_) {
    for (const AreaRun& run : runs_of(areas_.in(range->extent)))
      forked->add_parked_copy(run, may_share_pages());
  }
  return forked;
}

// Its areas exist, without pages.
void AddressSpace::add_parked_copy(const AreaRun& original, bool may_reuse) {
  const Extent all = original.addresses;
  const bool is_whole = std::ranges::all_of(original.areas, &is_copied_by_fork);
  if (is_whole && may_reuse && original.is_plain_data() && is_worth_copying_whole(all)) {
    const AreaRun copy{areas_.in(all), all};
    copy.set_parked(take_parked_pages(all));
    copy_all(all.begin, {copy.parked(), copy.parked() + all.size()});
    for (auto& [begin, area] : copy.areas) area.pages = Area::Pages::anonymous;
    return;
  }
  const auto copy_to_parking = [this](const Area& like, Extent addresses) {
    const AreaRun copy{areas_.in(addresses), addresses};
    const std::uint64_t to = take_parking(addresses);
    const Area::Pages pages = copy_pages(like, addresses, to);
    copy.set_parked(to);
    for (auto& [begin, area] : copy.areas) area.pages = pages;
  };
  if (is_whole) return copy_to_parking(original.first(), all);
  for (const Entry& each : original.areas) {
    if (is_copied_by_fork(each)) copy_to_parking(each.second, {each.first, each.second.end});
  }
}

std::shared_ptr<AddressSpace> AddressSpace::start_copy() {
  const std::shared_ptr<AddressSpace> started(new AddressSpace(*this));
  for (const auto& [begin, area] : areas_.map()) {
    Area& copy = started->areas_.add(begin, area);
    if (area.has_own_pages()) copy.pages = Area::Pages::none;
    copy.parked = 0;
  }
  const std::vector<Extent> open = home()->spare.take_open([this](Extent pages) {
    const Entry* const same = areas_.find(pages.begin);
    return same != nullptr && same->first == pages.begin && same->second.end == pages.end &&
           same->second.is_plain_data();
  });
  started->move_in();
  started->unpark({0, layout::highest});
  auto next_open = open.begin();
  for (const auto& [begin, area] : areas_.map()) {
    if (!area.has_own_pages()) continue;
    const Extent addresses{begin, area.end};
    Area::Pages pages = Area::Pages::anonymous;
    if (next_open != open.end() && next_open->begin == begin) {
      copy_all(area.parked, *next_open++);
    } else if (area.pages == pages && (area.real_protection() & PROT_WRITE) != 0) {
      require_pages(started->map_anonymous(addresses, area.real_protection()));
      for (const Extent used : content_of(begin, area))
        copy_all(area.parked + used.begin - begin, used);
    } else {
      started->range_of(begin).spare.forget(addresses);
      pages = copy_pages(area, {area.parked, area.parked + addresses.size()}, begin);
    }
    started->areas_.find(begin)->second.pages = pages;
  }
  started->areas_.note_change();
  return started;
}

// The pages of a parked area that are not zero, at the addresses of the program.
const std::vector<Extent>& AddressSpace::content_of(std::uint64_t begin, const Area& area) {
  const auto [found, is_new] = content_.try_emplace(begin);
  std::vector<Extent>& content = found->second;
  if (!is_new) return content;
  for (const Extent used : used_pages(area.parked, area.end - begin)) {
    for (std::uint64_t page = used.begin; page < used.end; page += page_bytes) {
      if (is_zero_page(page)) continue;
      const std::uint64_t at = begin + page - area.parked;
      if (content.empty() || content.back().end != at) content.push_back({at, at});
      content.back().end += page_bytes;
    }
  }
  return content;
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
  for (const AreaRun& run : runs_of(areas_.in(range.extent))) {
    const Extent addresses = run.addresses;
    if (run.parked() != 0) {
      const Extent pages{run.parked(), run.parked() + addresses.size()};
      run.is_plain_data() ? keep_parked_pages(pages) : parked.push_back(pages);
    } else if (keeps && run.first().pages == Area::Pages::anonymous) {
      for (const auto& [begin, area] : run.areas) {
        const bool is_small = run.is_plain_data() && addresses.size() <= largest_swapped;
        is_small ? range.spare.keep_open({begin, area.end})
                 : range.spare.keep({begin, area.end}, area.real_protection());
      }
    } else if (range.members != 0) {  // otherwise the range ends too
      reserve_pages(addresses.begin, addresses.size());
    }
  }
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
  remove_padding(heap_);
  if (const std::shared_ptr<AddressSpace> parent = parent_.lock()) hand_back_to(*parent);
  clear_breakpoints();
  for (const auto& range : ranges_) {
    --range->members;
    free_pages(*range);
  }
}

}  // namespace piccolo::posix
