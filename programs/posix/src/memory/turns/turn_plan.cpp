#include "memory/turns/turn_plan.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <utility>

#include "machine/debug_hooks.hpp"

namespace piccolo::posix {
namespace {

bool continues_run(const Areas::Map::value_type& first, const Areas::Map::value_type& next) {
  const Area& area = first.second;
  const std::uint64_t parked = area.parked == 0 ? 0 : area.parked + (area.end - first.first);
  return area.end == next.first && next.second.parked == parked && area.has_own_pages() &&
         next.second.has_own_pages() && area.pages == Area::Pages::anonymous &&
         next.second.pages == area.pages &&
         next.second.real_protection() == area.real_protection() && next.second.part == area.part;
}

AreaRun run_from(Areas::Map::iterator first, Areas::Map::iterator end) {
  auto last = first;
  auto next = std::next(first);
  while (next != end && continues_run(*last, *next)) last = next++;
  return {{first, next}, {first->first, last->second.end}};
}

// Returns whether one call was enough. Old kernels need one for each real mapping, so this looks
// for their borders.
bool move_areas(Areas::Map::iterator first, Areas::Map::iterator end, std::uint64_t from,
                std::uint64_t to) {
  const std::uint64_t size = std::prev(end)->second.end - first->first;
  if (move_mapping(from, size, to) >= 0) return true;
  const auto middle = std::next(first, std::distance(first, end) / 2);
  if (middle == first) {
    require_pages(move_pages(from, size, to));
    return false;
  }
  const std::uint64_t skipped = middle->first - first->first;
  const bool is_first_whole = move_areas(first, middle, from, to);
  const bool is_second_whole = move_areas(middle, end, from + skipped, to + skipped);
  middle->second.begins_real_mapping = is_first_whole && is_second_whole;
  return false;
}

}  // namespace

void AreaRun::move(std::uint64_t from, std::uint64_t to) const {
  if (first().padding != 0) return require_pages(move_pages(from, with_padding().size(), to));
  for (auto first = areas.begin(); first != areas.end();) {
    const auto end = std::find_if(std::next(first), areas.end(),
                                  [](const auto& each) { return each.second.begins_real_mapping; });
    const std::uint64_t skipped = first->first - addresses.begin;
    move_areas(first, end, from + skipped, to + skipped);
    first = end;
  }
}

void AreaRun::set_parked(std::uint64_t at, std::uint64_t watch) const noexcept {
  for (auto& [begin, area] : areas) {
    area.parked = at == 0 ? 0 : at + begin - addresses.begin;
    area.parked_in_watch = watch;
  }
}

bool AreaRun::was_parked_in(std::uint64_t watch) const noexcept {
  return std::ranges::all_of(
      areas, [watch](const auto& each) { return each.second.parked_in_watch == watch; });
}

std::vector<AreaRun> runs_of(std::ranges::subrange<Areas::Map::iterator> areas) {
  std::vector<AreaRun> runs;
  for (auto next = areas.begin(); next != areas.end();) {
    next = next->second.has_own_pages() ? runs.emplace_back(run_from(next, areas.end())).areas.end()
                                        : std::next(next);
  }
  return runs;
}

AreaRun run_around(Areas& areas, std::uint64_t address, Extent range) {
  const auto all = areas.in(range);
  auto first = areas.in({address, address + 1}).begin();
  while (first != all.begin() && continues_run(*std::prev(first), *first)) --first;
  return run_from(first, all.end());
}

void TurnPlan::update(Areas& areas, Extent range) {
  if (std::exchange(version_, areas.version()) == areas.version()) return;
  steps.clear();
  commons.clear();
  common_areas.clear();
  const auto all = areas.in(range);
  for (auto next = all.begin(); next != all.end();) {
    Area& area = next->second;
    if (area.has_own_pages()) {
      const AreaRun run = run_from(next, all.end());
      if (area.parked == 0 || is_always_needed(area) || !area.use.is_idle()) steps.push_back({run});
      next = run.areas.end();
      continue;
    }
    if (area.common != nullptr) {
      commons.push_back(area.common.get());
      common_areas.push_back(&area);
    }
    ++next;
  }
}

// A debugger reads memory without faults.
bool is_always_needed(const Area& area) noexcept {
  return area.is_shared || (area.protection & PROT_EXEC) != 0 || debug_hooks != nullptr;
}

}  // namespace piccolo::posix
