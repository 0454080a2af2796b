#include "memory/address_space.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <iterator>
#include <map>
#include <span>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "memory/file_version.hpp"

namespace piccolo::posix {
namespace {

constexpr int all_access = PROT_READ | PROT_WRITE | PROT_EXEC;

std::span<std::byte> bytes_at(std::uint64_t address, std::uint64_t size) noexcept {
  return {std::bit_cast<std::byte*>(address), size};
}

// The first part of a mapping that the file fills.
std::span<std::byte> content(std::uint64_t address, std::uint64_t size, const struct stat& file,
                             std::uint64_t offset) noexcept {
  const auto end = static_cast<std::uint64_t>(file.st_size);
  return bytes_at(address, std::min(size, end - std::min(end, offset)));
}

// Gives the program its own copies of all pages at once, which costs less than a fault for each.
void copy_pages(std::uint64_t begin, std::uint64_t end) noexcept {
  constexpr std::uint64_t most = 4U << 20U;  // of larger files, programs may use only parts
  begin = begin / page_bytes * page_bytes;
  const std::span<std::byte> pages = bytes_at(begin, end - begin);
  if (pages.size() <= most) ::madvise(pages.data(), pages.size(), MADV_POPULATE_WRITE);
}

std::shared_ptr<const MappedFile> describe_file(int file) {
  struct stat status{};
  if (file < 0 || ::fstat(file, &status) != 0) return nullptr;
  // The number of a `MappedContent` depends on what the real machine has done before.
  if (status.st_nlink == 0) return nullptr;
  std::array<char, 4096> path{};
  const ssize_t length =
      ::readlink(fmt::format("/proc/self/fd/{}", file).c_str(), path.data(), path.size());
  return std::make_shared<const MappedFile>(
      std::string(path.data(), static_cast<std::size_t>(std::max<ssize_t>(length, 0))),
      status.st_dev, status.st_ino);
}

// Searches each part of a file once for this thread.
const PatchSites& sites_of(int descriptor, const struct stat& file, std::uint64_t offset,
                           std::span<const std::byte> code) {
  using Key = std::tuple<FileVersion, std::uint64_t, std::size_t>;
  thread_local std::map<Key, PatchSites> known;
  const Key key{version_of(file), offset, code.size()};
  const bool can_change = file.st_nlink == 0;  // it has no name, so others reuse its number
  if (can_change) known.erase(key);
  const auto found = known.find(key);
  return found != known.end()
             ? found->second
             : known.emplace(key, find_patch_sites(code, descriptor, offset)).first->second;
}

}  // namespace

AddressSpace::AddressSpace(std::shared_ptr<AddressRange> home) : home_(std::move(home)) {
  const std::uint64_t stubs = home_->begin() + layout::stubs;
  if (map_own(stubs, layout::stubs_bytes, all_access) < 0)
    throw std::runtime_error("this machine does not allow memory that is writable and executable");
  areas_.add(stubs, {stubs + layout::stubs_bytes, all_access, Area::Backing::anonymous});
  stubs_ = CallStubs(bytes_at(stubs, layout::stubs_bytes));
  home_->members.push_back(this);
  home_->present = this;
}

void AddressSpace::claim_low(std::uint64_t begin, std::uint64_t end) {
  begin = begin / page_bytes * page_bytes;
  const std::uint64_t stubs = whole_pages(end);
  end = stubs + layout::low_stubs_bytes;
  if (in_low != nullptr) in_low->move_out(in_low);
  in_low = nullptr;
  if (end > layout::low_end || reserve_free(begin, end - begin) < 0)
    throw std::runtime_error("its addresses are in use; compile and link it with -pie");
  low_ = {begin, end};
  in_low = this;
  if (map_own(stubs, layout::low_stubs_bytes, all_access) < 0)
    throw std::runtime_error("no memory for the system calls of a program");
  areas_.add(stubs, {end, all_access, Area::Backing::anonymous});
  low_stubs_ = CallStubs(bytes_at(stubs, layout::low_stubs_bytes));
}

AddressSpace::Window AddressSpace::images() const noexcept {
  return {home_->begin() + layout::images, home_->begin() + layout::heap};
}

AddressSpace::Window AddressSpace::others() const noexcept {
  return {home_->begin() + layout::others, home_->begin() + AddressRange::bytes};
}

bool AddressSpace::is_outside(std::uint64_t address, std::uint64_t size) const noexcept {
  if (is_low(address)) return address < low_.begin || size > low_.end - address;
  const std::uint64_t skipped = address - home_->begin();
  return address < home_->begin() || size > AddressRange::bytes ||
         skipped > AddressRange::bytes - size;
}

bool AddressSpace::contains(std::uint64_t address, std::uint64_t size) const noexcept {
  return !is_outside(address, size) || outside_.contains(address, size);
}

const void* AddressSpace::owner_of(std::uint64_t address) const noexcept {
  const auto next = areas_.map().upper_bound(address);
  if (next == areas_.map().begin()) return this;
  const Area& area = std::prev(next)->second;
  const bool is_shared = address < area.end && area.backing == Area::Backing::shared;
  return is_shared ? static_cast<const void*>(home_.get()) : this;
}

// The first place that is free, or 0. A page stays free behind each mapping, to find overruns.
std::uint64_t AddressSpace::find_room(const Window& in, std::uint64_t size) const noexcept {
  std::uint64_t at = in.begin;
  const Areas::Map& areas = areas_.map();
  for (auto each = areas.lower_bound(in.begin); each != areas.end() && each->first < in.end;
       ++each) {
    if (each->first >= at + size + page_bytes) break;
    at = each->second.end + page_bytes;
  }
  return size <= in.end - in.begin && at <= in.end - size ? at : 0;
}

std::int64_t AddressSpace::mmap(std::uint64_t address, std::uint64_t size, int protection,
                                int flags, int file, std::uint64_t offset) {
  size = whole_pages(size);
  if (size == 0) return -EINVAL;
  const bool is_fixed = (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0;
  if (is_fixed && is_outside(address, size)) return outside_.mmap(address, size, protection, flags);
  const bool is_private = (flags & MAP_PRIVATE) != 0;
  if (!is_fixed) address = file >= 0 && is_private ? find_room(images(), size) : 0;
  if (!is_fixed && address == 0) address = find_room(others(), size);
  if (address == 0) return -ENOMEM;
  move_in();
  copy_common(address, address + size);
  const bool is_code = file >= 0 && (protection & PROT_EXEC) != 0 && is_private;
  const bool is_data = file >= 0 && (protection & PROT_WRITE) != 0 && is_private;
  const std::int64_t mapped = map(
      address, size, is_code ? protection | PROT_WRITE : protection,
      flags & ~(MAP_FIXED_NOREPLACE | MAP_GROWSDOWN | MAP_HUGETLB | MAP_POPULATE), file, offset);
  if (mapped < 0) return mapped;
  Area::Backing backing = is_private ? Area::Backing::file : Area::Backing::shared;
  if (is_private && file < 0) backing = Area::Backing::anonymous;
  areas_.add(address, {address + size, protection, backing, describe_file(file), offset});
  if (is_data) copy_pages(address, address + size);
  if (is_code) {
    struct stat status{};
    if (::fstat(file, &status) != 0) return -errno;
    const std::span<std::byte> code = content(address, size, status, offset);
    const PatchSites& sites = sites_of(file, status, offset, code);
    constexpr std::size_t many = 20;
    if (sites.calls.size() > many)
      copy_pages(address + sites.calls.front(), address + sites.calls.back());
    CallStubs& stubs = is_low(address) ? low_stubs_ : stubs_;
    stubs.patch(code, sites);
    protect(address, size, protection);
  }
  return mapped;
}

std::int64_t AddressSpace::munmap(std::uint64_t address, std::uint64_t size) {
  size = whole_pages(size);
  if (address % page_bytes != 0 || size == 0) return -EINVAL;
  if (is_outside(address, size)) return outside_.munmap(address, size);
  move_in();
  copy_common(address, address + size);
  areas_.remove(address, address + size);
  return std::min<std::int64_t>(0, reserve(address, size));
}

std::int64_t AddressSpace::mprotect(std::uint64_t address, std::uint64_t size, int protection) {
  size = whole_pages(size);
  if (address % page_bytes != 0) return -EINVAL;
  if (is_outside(address, size)) return outside_.mprotect(address, size, protection);
  if (!areas_.covers(address, address + size)) return -ENOMEM;
  move_in();
  copy_common(address, address + size);
  areas_.split(address, address + size);
  for (auto area = areas_.from(address); area != areas_.end() && area->first < address + size;
       ++area) {
    area->second.protection = protection;
  }
  return protect(address, size, protection);
}

std::int64_t AddressSpace::mremap(std::uint64_t old, std::uint64_t old_size, std::uint64_t size,
                                  int flags, std::uint64_t wanted) {
  old_size = whole_pages(old_size);
  size = whole_pages(size);
  if (old % page_bytes != 0 || old_size == 0 || size == 0) return -EINVAL;
  if (is_outside(old, old_size) || !areas_.covers(old, old + old_size)) return -EFAULT;
  if (size <= old_size) {
    if (size < old_size) munmap(old + size, old_size - size);
    return static_cast<std::int64_t>(old);
  }
  if ((flags & MREMAP_MAYMOVE) == 0) return -ENOMEM;
  const bool is_fixed = (flags & MREMAP_FIXED) != 0;
  if (is_fixed && is_outside(wanted, size)) return -ENOMEM;
  const std::uint64_t to = is_fixed ? wanted : find_room(others(), size);
  if (to == 0) return -ENOMEM;
  move_in();
  copy_common(old, old + old_size);
  copy_common(to, to + size);
  areas_.split(old, old + old_size);
  const Area area = areas_.from(old)->second;
  const std::int64_t moved = move_memory(old, old_size, to, size);
  if (moved < 0) return moved;
  munmap(old, old_size);  // reserves the addresses again
  areas_.add(to, {to + size, area.protection, area.backing, area.file, area.offset});
  return moved;
}

std::int64_t AddressSpace::madvise(std::uint64_t address, std::uint64_t size, int advice) {
  size = whole_pages(size);
  if (address % page_bytes != 0) return -EINVAL;
  if (!contains(address, size)) return -ENOMEM;
  move_in();
  if (advice == MADV_FREE) advice = MADV_DONTNEED;  // or the real kernel would choose the time
  if (advice == MADV_DONTNEED) copy_common(address, address + size);
  return ::madvise(std::bit_cast<void*>(address), size, advice) == 0 ? 0 : -errno;
}

void AddressSpace::clear_stack_below(std::uint64_t pointer) {
  const std::uint64_t begin = std::prev(areas_.map().upper_bound(pointer))->first;
  const std::uint64_t page = pointer / page_bytes * page_bytes;
  madvise(begin, page - begin, MADV_DONTNEED);
  std::ranges::fill(bytes_at(page, pointer - page), std::byte{0});
}

std::string AddressSpace::describe() const {
  std::string text;
  for (const Areas* const areas : {&areas_, &outside_.areas()}) {
    for (const auto& [begin, area] : areas->map()) {
      const auto letter = [&area](int bit, char name) {
        return (area.protection & bit) != 0 ? name : '-';
      };
      text += fmt::format("{:x}-{:x} {}{}{}{} {:08x} ", begin, area.end, letter(PROT_READ, 'r'),
                          letter(PROT_WRITE, 'w'), letter(PROT_EXEC, 'x'),
                          area.backing == Area::Backing::shared ? 's' : 'p', area.offset);
      if (area.file == nullptr) {
        text += "00:00 0\n";
      } else {
        text += fmt::format("{:02x}:{:02x} {} {}\n", major(area.file->device),
                            minor(area.file->device), area.file->number, area.file->path);
      }
    }
  }
  return text;
}

// As brk(2): gives the end of the heap, which stays as it was if the wish cannot be met.
std::int64_t AddressSpace::brk(std::uint64_t end) {
  const std::uint64_t begin = home_->begin() + layout::heap;
  if (end >= begin && end <= home_->begin() + layout::heap_end) {
    const std::uint64_t now = whole_pages(heap_end_);
    const std::uint64_t then = whole_pages(end);
    constexpr int heap = PROT_READ | PROT_WRITE;
    bool done = true;
    if (then > now)
      done = mmap(now, then - now, heap, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) >= 0;
    if (then < now) done = munmap(then, now - then) >= 0;
    if (done) heap_end_ = end;
  }
  return static_cast<std::int64_t>(heap_end_);
}

}  // namespace piccolo::posix
