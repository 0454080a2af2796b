// Changes of an address space, and the real pages that they need.

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "machine/caches.hpp"
#include "machine/guard.hpp"
#include "machine/shortcuts.hpp"
#include "memory/address_space.hpp"
#include "memory/machine_limits.hpp"
#include "memory/turns/parking.hpp"
#include "piccolo/core/detail/packing.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::posix {
namespace {

constexpr int read_write = PROT_READ | PROT_WRITE;
constexpr int all_access = read_write | PROT_EXEC;

// Anonymous memory of this size gets its pages piece by piece, at their first use. The shadow of a
// sanitizer has terabytes, which could be neither parked nor copied.
constexpr std::uint64_t sparse_bytes = 4 * layout::gibibyte;

bool needs_pages(std::uint64_t begin, const Area& area) noexcept {
  return area.object != nullptr ||
         (area.protection != PROT_NONE && area.end - begin < sparse_bytes);
}

bool is_unguarded_code(Extent addresses, int protection) noexcept {
  return (protection & PROT_EXEC) != 0 &&
         !(is_guarded(addresses.begin) && is_guarded(addresses.end - 1));
}

// Gives the program its own copies of all pages at once, which costs less than a fault for each.
void copy_at_once(std::uint64_t begin, std::uint64_t end) noexcept {
  constexpr std::uint64_t most = 4U << 20U;  // of larger files, programs may use only parts
  begin = begin / page_bytes * page_bytes;
  if (end - begin <= most) advise_pages(begin, end - begin, MADV_POPULATE_WRITE);
}

template <class Packing, class Sites>
void transfer_sites(Packing& packing, Sites& sites) {
  auto& [calls, emulated, padded, unpadded, unknown_percent, has_coverage] = sites;
  packing(emulated, padded, unknown_percent, has_coverage);
  for (auto* const list : {&calls, &unpadded}) {
    packing.length(*list);
    for (auto& [at, end, moved, distances] : *list) packing(at, end, moved, distances);
  }
}

PatchSites load_or_find_sites(std::span<const std::byte> code, int file, std::uint64_t offset) {
  const std::optional<std::uint64_t> digest = digest_for_cache(file, code.size());
  if (!digest) return find_patch_sites(code, file, offset);
  detail::Packer key;
  key(std::string_view("patch sites"), *digest, offset, code.size());
  PatchSites sites;
  if (const std::optional<std::string> entry = os::DiskCache::of_user().find(key.bytes)) {
    detail::Unpacker in(*entry);
    transfer_sites(in, sites);
    if (in.is_complete()) return sites;
  }
  sites = find_patch_sites(code, file, offset);
  detail::Packer out;
  transfer_sites(out, sites);
  // A file that is not frozen can have changed during the search.
  if (os::digest_of_file(file) == digest) os::DiskCache::of_user().store(key.bytes, out.bytes);
  return sites;
}

// Searches each part of a file once for this thread.
const PatchSites& sites_of(int descriptor, const struct stat& file, std::uint64_t offset,
                           std::span<const std::byte> code) {
  using Key = std::tuple<FileVersion, std::uint64_t, std::size_t>;
  thread_local std::map<Key, PatchSites> known;
  thread_local PatchSites of_simulated_file;
  if (file.st_nlink == 0 || !os::are_caches_on())
    return of_simulated_file = find_patch_sites(code, descriptor, offset);
  const Key key{version_of(file), offset, code.size()};
  const auto found = known.find(key);
  if (found == known.end())
    return known.emplace(key, load_or_find_sites(code, descriptor, offset)).first->second;
  ++shortcuts.known_patch_sites;
  return found->second;
}

}  // namespace

AddressSpace::AddressSpace(std::shared_ptr<AddressRange> home) : ranges_{std::move(home)} {
  const std::uint64_t begin = ranges_.front()->extent.begin;
  ++ranges_.front()->members;
  heap_ = {begin + layout::heap, begin + layout::heap};
  repair_faults_with(&repair);
  add_stubs({begin + layout::stubs, begin + layout::stubs + layout::stubs_bytes});
  areas_.find(begin + layout::stubs)->second.part = Area::Part::stubs;
  stubs_ = CallStubs(bytes_at(begin + layout::stubs, layout::stubs_bytes));
}

// ---- real pages ----

std::int64_t AddressSpace::map_anonymous(Extent addresses, int protection) {
  SparePages& spare = range_of(addresses.begin).spare;
  if (!account.is_exact && spare.reuse(addresses)) {
    if (protection == read_write) return 0;
    return protect_pages(addresses.begin, addresses.size(), protection);
  }
  spare.forget(addresses);
  const std::int64_t mapped =
      map_pages(addresses.begin, addresses.size(), protection, MAP_PRIVATE | MAP_ANONYMOUS);
  // Allocators align their memory by mapping more, and unmapping both ends.
  if (mapped >= 0 && protection == read_write && !account.is_exact) spare.reuse_within(addresses);
  return mapped;
}

std::int64_t AddressSpace::map_code(Entry& entry) {
  auto& [begin, area] = entry;
  const os::FileDescriptor file(area.object->open());
  if (!file.valid()) return -errno;
  const std::uint64_t size = area.end - begin;
  ++code_changes;
  struct stat status{};
  const std::int64_t mapped =
      ::fstat(file.get(), &status) != 0
          ? -errno
          : map_pages(begin, size, all_access, MAP_PRIVATE, file.get(), area.offset);
  if (mapped >= 0) {
    const auto file_end = static_cast<std::uint64_t>(status.st_size);
    const auto code = bytes_at(begin, std::min(size, file_end - std::min(file_end, area.offset)));
    const PatchSites& sites = sites_of(file.get(), status, area.offset, code);
    area.object->unknown_code_percent = sites.unknown_percent;
    area.object->has_coverage = sites.has_coverage;
    constexpr std::size_t many = 20;
    if (sites.calls.size() > many)
      copy_at_once(begin + sites.calls.front().at, begin + sites.calls.back().at);
    (begin < layout::low_end ? low_stubs_ : own_stubs()).patch(code, sites);
  }
  return mapped < 0 ? mapped : protect_pages(begin, size, area.real_protection());
}

// Fresh ones, in place of those that it has.
std::int64_t AddressSpace::provide_pages(Entry& entry) {
  auto& [begin, area] = entry;
  areas_.note_change();
  if (area.object == nullptr) {
    const std::int64_t mapped = map_anonymous({begin, area.end}, area.real_protection());
    if (mapped >= 0) area.pages = Area::Pages::anonymous;
    return mapped;
  }
  range_of(begin).spare.forget({begin, area.end});
  area.pages = area.is_shared ? Area::Pages::shared : Area::Pages::file;
  if (!area.is_shared && (area.protection & PROT_EXEC) != 0) return map_code(entry);
  const std::int64_t mapped =
      area.object->map(begin, area.end - begin, area.real_protection(),
                       area.is_shared ? MAP_SHARED : MAP_PRIVATE, area.offset);
  // The pages of a simulated file must show its changes until the program writes to them.
  const bool is_data = !area.is_shared && (area.protection & PROT_WRITE) != 0;
  if (mapped >= 0 && is_data && !area.object->can_change()) copy_at_once(begin, area.end);
  return mapped;
}

// For one area without pages.
std::int64_t AddressSpace::provide_pages(Extent addresses) {
  if (!join_ranges(addresses)) return -EBUSY;
  split_at_ranges(addresses);
  for (Entry& each : areas_.in(addresses)) {
    if (const std::int64_t mapped = provide_pages(each); mapped < 0) return mapped;
  }
  return 0;
}

void AddressSpace::split_at_ranges(Extent addresses) {
  for (std::uint64_t at = AddressRange::extent_around(addresses.begin).end; at < addresses.end;
       at = AddressRange::extent_around(at).end) {
    areas_.split(at);
  }
}

// Prepares the areas for a change.
void AddressSpace::split(Extent addresses) {
  remove_padding(addresses);
  unpark(addresses);
  for (const std::uint64_t border : {addresses.begin, addresses.end}) {
    Entry* const found = areas_.find(border);
    if (found == nullptr || found->first == border) continue;
    unpark({border, border + page_bytes});
    make_own(*found);
    areas_.split(border);
  }
}

// Leaves its own pages in place, for the caller to replace.
void AddressSpace::remove(Extent addresses) {
  split(addresses);
  for (auto& [begin, area] : areas_.in(addresses)) {
    if (area.common != nullptr) area.common->clear_breakpoints();
    if (area.common.use_count() > 1) area.common->park();
  }
  areas_.remove(addresses);
}

// ---- changes ----

std::int64_t AddressSpace::add(std::uint64_t begin, Area area) {
  const Extent addresses{begin, area.end};
  const bool has_pages = needs_pages(begin, area);
  if (is_unguarded_code(addresses, area.protection)) return -ENOEXEC;
  move_in();
  if (has_pages && !join_ranges(addresses)) return -EBUSY;
  has_pages ? remove(addresses) : unmap(addresses);
  const bool is_sparse = !has_pages && area.protection != PROT_NONE;
  if (area.is_shared && area.may_write) is_concurrent = has_shared_memory = true;
  if (has_pages || is_sparse) account.granted += addresses.size();
  areas_.add(begin, std::move(area));
  if (is_sparse) clear_sparse_areas();
  const std::int64_t mapped = has_pages ? provide_pages(addresses) : 0;
  if (mapped >= 0) return static_cast<std::int64_t>(begin);
  areas_.remove(addresses);
  reserve_pages(begin, addresses.size());
  return mapped;
}

std::int64_t AddressSpace::map(Extent addresses, const Mapping& mapping, std::uint64_t offset) {
  Area area{mapping, addresses.end, offset};
  area.withheld = withheld_from(area);
  return add(addresses.begin, std::move(area));
}

void AddressSpace::unmap(Extent addresses) {
  move_in();
  split(addresses);
  for (const auto& [begin, area] : areas_.in(addresses)) {
    if (area.pages != Area::Pages::none && area.common == nullptr)
      reserve_pages(begin, area.end - begin);
  }
  remove(addresses);
}

std::int64_t AddressSpace::protect(Extent addresses, int protection) {
  if (addresses.size() == 0) return 0;
  if (is_unguarded_code(addresses, protection)) return -ENOEXEC;
  move_in();
  split(addresses);
  for (Entry& each : areas_.in(addresses)) {
    auto& [begin, area] = each;
    if (area.protection == protection) continue;
    make_own(each);
    if (area.object != nullptr && (protection & PROT_EXEC) != 0) ++code_changes;
    account.granted += area.end - begin;
    const int before = std::exchange(area.protection, protection);
    area.withheld = withheld_from(area);
    std::int64_t result = 0;
    if (area.pages != Area::Pages::none) {
      result = protect_pages(begin, area.end - begin, area.real_protection());
    } else if (needs_pages(begin, area)) {
      result = provide_pages(Extent{begin, area.end});
    } else if (protection != PROT_NONE) {
      clear_sparse_areas();
    }
    if (result >= 0) continue;
    area.protection = before;
    area.withheld = 0;
    return result;
  }
  return 0;
}

void AddressSpace::change(Extent addresses, const std::function<void(Mapping&)>& apply) {
  move_in();
  split(addresses);
  for (auto& [begin, area] : areas_.in(addresses)) apply(area);
}

void AddressSpace::populate(Extent addresses) {
  move_in();
  split(addresses);
  for (auto& [begin, area] : areas_.in(addresses))
    area.is_populated = area.is_populated || area.protection != PROT_NONE;
}

void AddressSpace::discard(Extent addresses) {
  move_in();
  // Allocators call this often. Their areas stay whole, because each one makes a turn slower.
  const auto is_simple = [](const Entry& each) {
    const Area& area = each.second;
    return area.is_shared || (area.object == nullptr && !area.is_populated);
  };
  if (!std::ranges::all_of(areas_.in(addresses), is_simple)) split(addresses);
  unpark(addresses);
  for (Entry& each : areas_.in(addresses)) {
    auto& [begin, area] = each;
    if (area.is_shared) continue;
    area.is_populated = false;
    if (area.pages == Area::Pages::none) continue;
    make_own(each);
    if (area.object != nullptr) {
      require_pages(provide_pages(each));  // its pages can be copies, or patched code
    } else {
      const std::uint64_t from = std::max(begin, addresses.begin);
      advise_pages(from, std::min(area.end, addresses.end) - from, MADV_DONTNEED);
    }
  }
}

std::int64_t AddressSpace::move(Extent addresses, std::uint64_t to) {
  move_in();
  split(addresses);
  const std::uint64_t distance = to - addresses.begin;
  for (Entry& each : areas_.in(addresses)) {
    const Extent target{each.first + distance, each.second.end + distance};
    if (is_unguarded_code(target, each.second.protection)) return -ENOEXEC;
    if (each.second.pages != Area::Pages::none && !join_ranges(target)) return -EBUSY;
    make_own(each);
  }
  for (std::uint64_t at = addresses.begin; at < addresses.end;) {
    Area area = areas_.find(at)->second;
    const Extent from{at, area.end};
    const Extent target{at + distance, area.end + distance};
    const bool has_pages = area.pages != Area::Pages::none;
    if (has_pages) require_pages(move_pages(from.begin, from.size(), target.begin));
    area.end = target.end;
    areas_.remove(from);
    areas_.add(target.begin, std::move(area));
    if (has_pages) split_at_ranges(target);
    home()->spare.forget(has_pages ? target : Extent{});
    at = from.end;
  }
  if (has_sparse_areas_) clear_sparse_areas();
  return static_cast<std::int64_t>(to);
}

std::int64_t AddressSpace::map_again(std::uint64_t from, Extent to, std::uint64_t skipped) {
  move_in();
  const auto& [begin, source] = *areas_.find(from);
  const std::uint64_t offset = source.offset + from - begin + skipped;
  if (source.object == nullptr || source.object->kind == MappedObject::Kind::file)
    return map(to, source, offset);
  // Shared memory without a file can only be reached through its mapping.
  if (!join_ranges(to)) return -EBUSY;
  const std::uint64_t size = skipped + to.size();
  const std::uint64_t parked = take_parking({from, from + size});
  require_pages(share_pages(from, size, parked));
  require_pages(move_pages(parked + skipped, to.size(), to.begin));
  unmap_pages(parked, size);
  return_parking(parked, size);
  home()->spare.forget(to);
  areas_.add(to.begin, {Mapping(source), to.end, offset, false, Area::Pages::shared});
  split_at_ranges(to);
  return static_cast<std::int64_t>(to.begin);
}

bool AddressSpace::set_heap_end(std::uint64_t end) {
  if (end < heap_.begin || end > home()->extent.begin + layout::heap_end) return false;
  const std::uint64_t now = whole_pages(heap_.end);
  const std::uint64_t then = whole_pages(end);
  const Mapping heap{.protection = read_write, .is_locked = locks_new_mappings, .label = "[heap]"};
  if (then > now && !is_free({now, then + page_bytes})) return false;
  if (then != now && !resize_padded_heap(then, heap)) {
    if (then < now) unmap({then, now});
    if (then > now && map({now, then}, heap) < 0) return false;
  }
  heap_.end = end;
  return true;
}

// ---- for the scheduler ----

void AddressSpace::set_breakpoints(std::uint64_t version, const PointsOfFile& points_of,
                                   Extent running) {
  for (auto& [begin, area] : areas_.in({0, layout::highest})) {
    if (area.object == nullptr || area.is_shared || area.protection != (PROT_READ | PROT_EXEC))
      continue;
    const bool runs = running.begin < area.end && begin < running.end;
    if (area.common != nullptr && area.common->breakpoints.version == version &&
        !(runs && area.common->breakpoints.is_deferred()))
      continue;
    const Extent addresses{begin, area.end};
    unpark(addresses);
    if (area.common == nullptr)
      area.common = std::make_shared<CommonPages>(range_of(begin), addresses);
    if (area.common.use_count() > 1) ++code_changes;  // the others may want another version
    Breakpoints& all = area.common->breakpoints;
    if (!runs && (all.version == 0 || all.is_deferred())) {
      all.defer(addresses);
    } else {
      all.set(addresses, area.offset, points_of(area.object));
    }
    all.version = version;
  }
  breakpoint_version_ = version;
  known_code_changes_ = code_changes;
}

// A prepared program that shares the code must not keep them for a later run.
void AddressSpace::clear_breakpoints() noexcept {
  if (breakpoint_version_ != 0) clear_common_breakpoints();
}

void AddressSpace::clear_common_breakpoints() noexcept {
  breakpoint_version_ = 0;
  for (const auto& [begin, area] : areas_.map()) {
    if (area.common != nullptr) area.common->clear_breakpoints();
  }
}

bool AddressSpace::overwrite_code(std::uint64_t address, std::byte value) {
  Entry& entry = *areas_.find(address);
  make_own(entry);
  const std::uint64_t page = address / page_bytes * page_bytes;
  if (protect_pages(page, page_bytes, PROT_READ | PROT_WRITE) < 0) return false;
  bytes_at(address, 1).front() = value;
  require_pages(protect_pages(page, page_bytes, entry.second.real_protection()));
  return true;
}

// ---- for the loader ----

void AddressSpace::add_stubs(Extent addresses) {
  if (add(addresses.begin, {{.protection = all_access}, addresses.end}) < 0)
    fail_at_simulator_limit(
        "this machine does not allow memory that is writable and executable; allow it for the "
        "simulator in SELinux or systemd");
}

void AddressSpace::claim_low(Extent addresses) {
  const Extent stubs{addresses.end, addresses.end + layout::low_stubs_bytes};
  move_in();
  if (addresses.begin < layout::lowest || stubs.end > layout::low_end || !join_ranges(addresses))
    fail_at_simulator_limit("its addresses are in use; compile and link it with -pie");
  add_stubs(stubs);
  low_stubs_ = CallStubs(bytes_at(stubs.begin, stubs.size()));
}

void AddressSpace::clear_stack_below(std::uint64_t pointer) {
  const std::uint64_t page = pointer / page_bytes * page_bytes;
  discard({areas_.mapping_around(pointer).begin, page});
  std::ranges::fill(bytes_at(page, pointer - page), std::byte{0});
}

}  // namespace piccolo::posix
