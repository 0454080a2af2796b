#include "calls/memory/checks.hpp"

#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "process/identity.hpp"

namespace piccolo::posix {
namespace {

Task<SysResult> change_files(Env* env, std::vector<FileRange> ranges, FileOperation operation,
                             SysResult result) {
  for (const FileRange& each : ranges) {
    Task<std::int64_t> task = (each.pages->*operation)(*env, each.offset, each.size);
    const SysResult done = co_await std::move(task);
    if (done < 0) co_return done;
  }
  co_return result;
}

}  // namespace

std::optional<Extent> pages_from(std::uint64_t address, std::uint64_t size) noexcept {
  const std::uint64_t end = address + whole_pages(size);
  if (end < address || (size != 0 && end == address)) return std::nullopt;
  return Extent{address, end};
}

bool is_all_mapped(const AddressSpace& memory, Extent addresses) noexcept {
  return memory.areas().first_gap(addresses) == addresses.end;
}

SysResult check_growth(const Process& process, const Mapping& mapping, std::uint64_t added,
                       bool is_reserved) {
  const bool is_data = (mapping.protection & PROT_WRITE) != 0 && !mapping.is_shared;
  const bool is_shared_memory =
      mapping.object != nullptr && mapping.object->kind == MappedObject::Kind::anonymous;
  if (is_reserved && (is_data || is_shared_memory) &&
      added > hardware::largest_mapping(detail::host_limits(process.env).memory))
    return -ENOMEM;
  const std::uint64_t all = process.identity.limit(RLIMIT_AS);
  if (all != RLIM_INFINITY && process.memory->mapped_bytes() + added > all) return -ENOMEM;
  const std::uint64_t data = process.identity.limit(RLIMIT_DATA);
  if (!is_data || mapping.grows_down || data == RLIM_INFINITY) return 0;
  return process.memory->writable_bytes() + added > data ? -ENOMEM : 0;
}

bool can_lock_more(const Process& process, std::uint64_t added) noexcept {
  return process.memory->locked_bytes() + added <= process.identity.limit(RLIMIT_MEMLOCK);
}

SysResult check_fixed(std::uint64_t address, std::uint64_t size) noexcept {
  if (size > layout::highest || address > layout::highest - size) return -ENOMEM;
  if (address % page_bytes != 0) return -EINVAL;
  return address < layout::lowest ? -EPERM : 0;
}

SysResult or_refusal(const Call& call, std::int64_t result) {
  if (result == -EBUSY) return call.refuse(ENOMEM, "fixed addresses that the simulator uses");
  if (result == -ENOEXEC) return call.refuse(EACCES, "PROT_EXEC at a fixed address above 4 GiB");
  return result;
}

FilePages* shared_pages_of(const Mapping& mapping) noexcept {
  return mapping.is_shared ? static_cast<FilePages*>(mapping.object->pages().get()) : nullptr;
}

FileRange file_range(std::uint64_t begin, const Area& area, Extent addresses) {
  const std::uint64_t from = std::max(begin, addresses.begin);
  return {area.object, shared_pages_of(area), area.offset + from - begin,
          std::min(area.end, addresses.end) - from};
}

SysResult for_file_ranges(const Call& call, std::vector<FileRange> ranges, FileOperation operation,
                          SysResult result) {
  if (ranges.empty()) return result;
  return call.later(change_files(&call.process.env, std::move(ranges), operation, result));
}

// What the real kernel has in memory depends on earlier runs, so the content decides.
bool is_resident(Process& process, std::uint64_t page) {
  const Area& area = process.memory->areas().find(page)->second;
  if (area.is_populated ||
      (area.object != nullptr && area.object->kind == MappedObject::Kind::file))
    return true;
  if (area.pages == Area::Pages::none) return false;
  std::array<std::byte, page_bytes> content{};
  return !process.read(content, page) ||
         std::ranges::any_of(content, [](std::byte each) { return each != std::byte{0}; });
}

}  // namespace piccolo::posix
