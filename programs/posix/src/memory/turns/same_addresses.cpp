// Processes with memory in the same `AddressRange` take turns at it. Moving memory changes the page
// tables only, but costs about ten microseconds for each run of areas. So what is the same for both
// processes stays in place (`CommonPages`), and what a process seldom uses stays parked until it
// does (`UseInTurns`). If both have a small run at the same addresses, they swap its bytes instead
// (`Swapper`).

#include <sys/mman.h>

#include <algorithm>
#include <utility>

#include "machine/debug_hooks.hpp"
#include "machine/shortcuts.hpp"
#include "memory/address_space.hpp"
#include "memory/machine_limits.hpp"
#include "memory/turns/parking.hpp"

namespace piccolo::posix {
namespace {

void park_run(const AreaRun& run) {
  const std::uint64_t to = take_parking(run.with_padding());
  run.move(run.addresses.begin, to);
  run.set_parked(to);
}

// Each has mapped the same part of a file by itself, as the backends of PostgreSQL do.
bool show_same_pages(const Area& one, const Area& other) noexcept {
  return one.is_shared && other.is_shared && one.offset == other.offset &&
         one.real_protection() == other.real_protection() && one.may_write == other.may_write &&
         one.object->is_view_of_same_file(*other.object);
}

// Gives `coming` the mapping of `leaving`, if that is cheaper than two moves. Like `SparePages`,
// swapping leaves pages of zeros where a process has written nothing.
bool take_over(AddressRange& range, const AreaRun& leaving, const AreaRun& coming, bool may_swap) {
  const Extent pages = coming.addresses;
  if (leaving.addresses.end != pages.end || leaving.first().padding + coming.first().padding != 0)
    return false;
  std::uint64_t watch = 0;
  if (!show_same_pages(leaving.first(), coming.first())) {
    if (!may_swap || pages.size() > Swapper::largest || !leaving.is_plain_data() ||
        !coming.is_plain_data())
      return false;
    if (pages.size() < Swapper::smallest) {
      swap_bytes(pages, coming.parked());
    } else {
      Swapper& swapper = range.swappers[pages.begin];
      if (!swapper.swap(pages, coming.parked(), coming.was_parked_in(swapper.watch_number())))
        return false;
      watch = swapper.watch_number();
    }
  }
  leaving.set_parked(coming.parked(), watch);
  coming.set_parked(0);
  return true;
}

void give_way(AddressRange& range, TurnPlan& leaving, const TurnPlan& coming, bool may_swap) {
  auto next = coming.steps.begin();
  for (const TurnPlan::Step& each : leaving.steps) {
    if (each.run.parked() != 0) continue;
    const std::uint64_t begin = each.run.addresses.begin;
    while (next != coming.steps.end() && next->run.addresses.begin < begin) ++next;
    const bool has_heir =
        next != coming.steps.end() && next->is_wanted && next->run.addresses.begin == begin;
    if (!has_heir || !take_over(range, each.run, next->run, may_swap)) park_run(each.run);
  }
}

}  // namespace

void AddressSpace::take_turn() {
  current = nullptr;
  if (home()->present != this) pad_heap_in_time();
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

TurnPlan& AddressSpace::plan_for(const AddressRange& range) {
  TurnPlan& plan = plans_[&range];
  plan.update(areas_, range.extent);
  return plan;
}

void AddressSpace::exchange(AddressRange& range) {
  range.spare.close();
  TurnPlan& plan = plan_for(range);
  for (TurnPlan::Step& each : plan.steps) {
    Area& area = each.run.first();
    // To find out whether it is still used would cost more than a hundred swaps.
    const bool stays = each.run.addresses.size() <= 2 * page_bytes && area.use.has_been_missed();
    each.is_wanted = stays || is_always_needed(area) || area.use.is_likely_in_new_turn();
  }
  bool has_same_commons = false;
  if (AddressSpace* const leaving = std::exchange(range.present, this)) {
    TurnPlan& other = leaving->plan_for(range);
    give_way(range, other, plan, may_share_pages() && leaving->may_share_pages());
    has_same_commons = other.commons == plan.commons;
  }
  if (!has_same_commons) exchange_commons(range, plan);
  for (const TurnPlan::Step& each : plan.steps) {
    if (each.is_wanted && each.run.parked() != 0) unpark(each.run);
  }
  std::erase_if(plan.steps, [](const TurnPlan::Step& each) {
    return !each.is_wanted && each.run.first().use.is_idle();
  });
}

void AddressSpace::exchange_commons(AddressRange& range, const TurnPlan& plan) {
  for (auto next = range.common_in_place.begin(); next != range.common_in_place.end();) {
    CommonPages* const common = *next++;
    const auto own =
        std::ranges::lower_bound(plan.commons, common->address(), {}, &CommonPages::address);
    if (own == plan.commons.end() || *own != common) common->park();
  }
  for (Area* const each : plan.common_areas) {
    if (each->common->is_parked() && (is_always_needed(*each) || each->use.is_likely_in_new_turn()))
      each->common->move_in();
  }
}

bool AddressSpace::may_share_pages() const noexcept {
  return !account.is_exact && debug_hooks == nullptr;
}

void AddressSpace::unpark(const AreaRun& run) {
  const std::uint64_t from = run.parked();
  home()->spare.forget(run.with_padding());
  run.move(from, run.addresses.begin);
  return_parking(from, run.with_padding().size());
  run.set_parked(0);
}

// With the rest of their runs, which would otherwise fall apart.
void AddressSpace::unpark(Extent wanted) {
  areas_.note_change();
  for (auto& [begin, area] : areas_.in(wanted)) {
    if (area.common != nullptr) area.common->move_in();
    if (area.parked != 0) unpark(run_around(areas_, begin, AddressRange::extent_around(begin)));
  }
}

void AddressSpace::unpark_at_fault(Entry& entry) {
  auto& [begin, area] = entry;
  Area& first = area.common != nullptr
                    ? area
                    : run_around(areas_, begin, AddressRange::extent_around(begin)).first();
  first.use.note_fault();
  ++shortcuts.late_moves;
  unpark({begin, area.end});
}

void AddressSpace::share_low_constants(const FileVersion& file) {
  AddressRange& range = range_of(layout::lowest);
  auto& [stubs_begin, stubs] = areas_.in(range.extent).back();
  stubs.protection = PROT_READ | PROT_EXEC;
  require_pages(protect_pages(stubs_begin, stubs.end - stubs_begin, stubs.protection));
  low_stubs_ = {};
  areas_.note_change();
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

}  // namespace piccolo::posix
