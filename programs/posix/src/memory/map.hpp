#pragma once

// The real mmap(2) and its relatives at fixed addresses. They return the address or 0, or a
// negative error number. A lack of real memory also sets `reached_limit`.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace piccolo::posix {

inline constexpr std::uint64_t page_bytes = 4096;
inline constexpr std::uint64_t page_table_bytes = 512 * page_bytes;  // what one of them maps

constexpr std::uint64_t whole_pages(std::uint64_t size) noexcept {
  return (size + page_bytes - 1) / page_bytes * page_bytes;
}

struct Extent {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  std::uint64_t size() const noexcept { return end - begin; }
  bool contains(std::uint64_t address) const noexcept { return address >= begin && address < end; }
};

std::span<std::byte> bytes_at(std::uint64_t address, std::uint64_t size) noexcept;

std::int64_t map_pages(std::uint64_t address, std::uint64_t size, int protection, int flags,
                       int file = -1, std::uint64_t offset = 0) noexcept;
std::int64_t protect_pages(std::uint64_t address, std::uint64_t size, int protection) noexcept;
std::int64_t advise_pages(std::uint64_t address, std::uint64_t size, int advice) noexcept;
void unmap_pages(std::uint64_t address, std::uint64_t size) noexcept;

// Keeps addresses without memory for later use.
std::int64_t reserve_pages(std::uint64_t address, std::uint64_t size) noexcept;
// Fails if something is there.
std::int64_t reserve_free_pages(std::uint64_t address, std::uint64_t size) noexcept;

// The page must be readable.
bool is_zero_page(std::uint64_t address) noexcept;

// Moves memory, in place of what was there.
std::int64_t move_pages(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept;
// The same with one system call. Before Linux 6.17, it fails with -EFAULT for several real
// mappings.
std::int64_t move_mapping(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept;
// Maps shared memory a second time.
std::int64_t share_pages(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept;

// The pages of a private mapping that can differ from zeros, or from its file.
std::vector<Extent> used_pages(std::uint64_t address, std::uint64_t size);
// The real memory that a private mapping takes, and that which a shared one shows. After a
// checkpoint, the first also counts anonymous pages that were only read.
std::uint64_t written_bytes(Extent pages);
std::uint64_t shared_bytes(Extent pages) noexcept;

// For the results above, where the simulation cannot continue. Throws std::system_error.
void require_pages(std::int64_t result);

}  // namespace piccolo::posix
