#pragma once

// What several of the memory calls check. Results are 0 or a negative error number.

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "calls/call.hpp"
#include "files/file_pages.hpp"
#include "memory/address_space.hpp"

namespace piccolo::posix {

// From an aligned address on. Empty if the end does not fit into 64 bits.
std::optional<Extent> pages_from(std::uint64_t address, std::uint64_t size) noexcept;
bool is_all_mapped(const AddressSpace& memory, Extent addresses) noexcept;

// Whether the process may have this much more of such memory: RLIMIT_AS, RLIMIT_DATA, and the
// heuristic of overcommit_memory = 0 if `is_reserved`.
SysResult check_growth(const Process& process, const Mapping& mapping, std::uint64_t added,
                       bool is_reserved = true);
bool can_lock_more(const Process& process, std::uint64_t added) noexcept;
// Where a mapping with a fixed address may be.
SysResult check_fixed(std::uint64_t address, std::uint64_t size) noexcept;
// Passes on the result of a change of the address space, and reports it if it is a refusal.
SysResult or_refusal(const Call& call, std::int64_t result);

// Null unless it is a shared mapping of a file.
FilePages* shared_pages_of(const Mapping& mapping) noexcept;
// The part of a file that such an area has at these addresses.
struct FileRange {
  std::shared_ptr<const MappedObject> object;  // keeps the pages
  FilePages* pages = nullptr;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
};
FileRange file_range(std::uint64_t begin, const Area& area, Extent addresses);
// Ends the call with the first error of `operation`, or else with `result`.
using FileOperation = Task<std::int64_t> (FilePages::*)(Env&, std::uint64_t, std::uint64_t);
SysResult for_file_ranges(const Call& call, std::vector<FileRange> ranges, FileOperation operation,
                          SysResult result);

// Whether the page is in memory, as mincore(2) tells. It must be mapped.
bool is_resident(Process& process, std::uint64_t page);

}  // namespace piccolo::posix
