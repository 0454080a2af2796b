#include "memory/map.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <cstring>
#include <system_error>

#include "machine/debug_hooks.hpp"
#include "memory/layout.hpp"
#include "memory/machine_limits.hpp"
#include "memory/write_watch.hpp"
#include "piccolo/os/shared_pages.hpp"

namespace piccolo::posix {
namespace {

// Without MAP_NORESERVE, which inaccessible memory does not need. So the kernel does not merge
// `SparePages` with a reservation, only to split them again for each start.
constexpr int reserved = MAP_PRIVATE | MAP_ANONYMOUS;

void* pointer(std::uint64_t address) noexcept { return std::bit_cast<void*>(address); }

void before_change(std::uint64_t address, std::uint64_t size) noexcept {
  WriteWatch::stop_all({address, address + size});
  if (debug_hooks != nullptr) debug_hooks->pages_change(address, size);
}

std::int64_t real_error() noexcept {
  if (errno == ENOMEM) note_lack_of_memory();
  return -errno;
}

std::int64_t result_of(const void* mapped) noexcept {
  return mapped == MAP_FAILED ? real_error() : std::bit_cast<std::int64_t>(mapped);
}

// /proc/self/pagemap has a number for each page of this process.
void read_page_map(std::uint64_t address, std::span<std::uint64_t> into) {
  static thread_local int descriptor = -1;
  // An inherited descriptor describes the parent.
  [[maybe_unused]] static const int registered =
      ::pthread_atfork(nullptr, nullptr, [] { descriptor = -1; });
  if (descriptor < 0) descriptor = ::open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
  const auto bytes = std::as_writable_bytes(into);
  const auto at = static_cast<off_t>(address / page_bytes * sizeof(std::uint64_t));
  if (descriptor < 0 ||
      ::pread(descriptor, bytes.data(), bytes.size(), at) != static_cast<ssize_t>(bytes.size())) {
    note_if_out_of_descriptors();
    throw std::system_error(errno, std::generic_category(), "/proc/self/pagemap");
  }
}

constexpr std::uint64_t page_of_file = std::uint64_t{1} << 61U;

template <class Use>
void for_each_page(std::uint64_t address, std::uint64_t size, Use use) {
  std::array<std::uint64_t, 1024> known{};
  for (std::uint64_t done = 0; done < size; done += known.size() * page_bytes) {
    const std::uint64_t count = std::min<std::uint64_t>(known.size(), (size - done) / page_bytes);
    read_page_map(address + done, std::span(known).first(count));
    for (std::uint64_t i = 0; i < count; ++i) use(address + done + i * page_bytes, known[i]);
  }
}

}  // namespace

std::span<std::byte> bytes_at(std::uint64_t address, std::uint64_t size) noexcept {
  return {static_cast<std::byte*>(pointer(address)), size};
}

// The simulated kernel decides how much a program may map, whatever memory this machine has.
std::int64_t map_pages(std::uint64_t address, std::uint64_t size, int protection, int flags,
                       int file, std::uint64_t offset) noexcept {
  const bool is_data = (protection & PROT_WRITE) != 0 && (flags & MAP_SHARED) == 0;
  if (is_data && !may_map_data(size)) return -ENOMEM;
  before_change(address, size);
  return result_of(::mmap(pointer(address), size, protection, flags | MAP_FIXED | MAP_NORESERVE,
                          file, static_cast<off_t>(offset)));
}

std::int64_t protect_pages(std::uint64_t address, std::uint64_t size, int protection) noexcept {
  WriteWatch::stop_all({address, address + size});
  return ::mprotect(pointer(address), size, protection) == 0 ? 0 : real_error();
}

std::int64_t advise_pages(std::uint64_t address, std::uint64_t size, int advice) noexcept {
  WriteWatch::stop_all({address, address + size});
  return ::madvise(pointer(address), size, advice) == 0 ? 0 : -errno;
}

void unmap_pages(std::uint64_t address, std::uint64_t size) noexcept {
  before_change(address, size);
  ::munmap(pointer(address), size);
}

std::int64_t reserve_pages(std::uint64_t address, std::uint64_t size) noexcept {
  before_change(address, size);
  return result_of(::mmap(pointer(address), size, PROT_NONE, reserved | MAP_FIXED, -1, 0));
}

std::int64_t reserve_free_pages(std::uint64_t address, std::uint64_t size) noexcept {
  if (address + size > layout::highest) return -ENOMEM;
  return result_of(
      ::mmap(pointer(address), size, PROT_NONE, reserved | MAP_FIXED_NOREPLACE, -1, 0));
}

bool is_zero_page(std::uint64_t address) noexcept {
  static constexpr std::array<std::byte, page_bytes> zeros{};
  return std::memcmp(pointer(address), zeros.data(), page_bytes) == 0;
}

std::int64_t move_mapping(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept {
  before_change(from, size);
  before_change(to, size);
  return result_of(::mremap(pointer(from), size, size, MREMAP_MAYMOVE | MREMAP_FIXED, pointer(to)));
}

std::int64_t move_pages(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept {
  const std::int64_t moved = move_mapping(from, size, to);
  if (moved != -EFAULT || size == page_bytes) return moved;
  const std::uint64_t half = whole_pages(size / 2);
  const std::int64_t second = move_pages(from + half, size - half, to + half);
  return second < 0 ? second : move_pages(from, half, to);
}

std::int64_t share_pages(std::uint64_t from, std::uint64_t size, std::uint64_t to) noexcept {
  before_change(to, size);
  return result_of(::mremap(pointer(from), 0, size, MREMAP_MAYMOVE | MREMAP_FIXED, pointer(to)));
}

std::vector<Extent> used_pages(std::uint64_t address, std::uint64_t size) {
  constexpr std::uint64_t present_or_swapped = std::uint64_t{3} << 62U;
  std::vector<Extent> used;
  for_each_page(address, size, [&used](std::uint64_t page, std::uint64_t state) {
    if ((state & present_or_swapped) == 0 || (state & page_of_file) != 0) return;
    if (used.empty() || used.back().end != page) used.push_back({page, page});
    used.back().end += page_bytes;
  });
  return used;
}

std::uint64_t written_bytes(Extent pages) {
  // Pages that were only read are the kernel's one page of zeros, or those of the file. Those that
  // a checkpoint shares are not exclusive either.
  const unsigned exclusive_or_present = os::SavedPages::are_inherited() ? 63U : 56U;
  const std::uint64_t is_written = std::uint64_t{1} << exclusive_or_present | std::uint64_t{1}
                                                                                  << 62U;
  std::uint64_t bytes = 0;
  for_each_page(pages.begin, pages.size(), [&](std::uint64_t /*page*/, std::uint64_t state) {
    if ((state & is_written) != 0 && (state & page_of_file) == 0) bytes += page_bytes;
  });
  return bytes;
}

std::uint64_t shared_bytes(Extent pages) noexcept {
  std::array<unsigned char, 4096> states{};
  std::uint64_t bytes = 0;
  for (std::uint64_t at = pages.begin; at < pages.end; at += states.size() * page_bytes) {
    const std::uint64_t size = std::min<std::uint64_t>(states.size() * page_bytes, pages.end - at);
    if (::mincore(pointer(at), size, states.data()) != 0) break;
    for (const unsigned char state : std::span(states).first(size / page_bytes))
      bytes += (state & 1U) * page_bytes;
  }
  return bytes;
}

void require_pages(std::int64_t result) {
  if (result < 0) {
    throw std::system_error(static_cast<int>(-result), std::generic_category(),
                            "cannot move or copy the memory of a program");
  }
}

}  // namespace piccolo::posix
