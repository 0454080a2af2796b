#include "scripts/frozen/arena.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <new>
#include <stdexcept>

namespace piccolo::store::lua {
namespace {

constexpr std::size_t arena_alignment = std::size_t{1} << 32U;
constexpr std::size_t resident_bytes = std::size_t{1}
                                       << 20U;  // the rest is returned after a script

std::byte* map_memory(std::uintptr_t hint, std::size_t bytes) {
  void* const memory = mmap(std::bit_cast<void*>(hint), bytes, PROT_NONE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (memory == MAP_FAILED) throw std::bad_alloc();
  return static_cast<std::byte*>(memory);
}

std::size_t distance_to_alignment(const std::byte* memory) noexcept {
  return (0 - std::bit_cast<std::uintptr_t>(memory)) % arena_alignment;
}

std::byte* map_aligned(std::size_t bytes) {
  // Hints also work under `ulimit -v`.
  for (std::uintptr_t multiple = 16; multiple < 32; ++multiple) {
    std::byte* const memory = map_memory(multiple * arena_alignment, bytes);
    if (distance_to_alignment(memory) == 0) return memory;
    munmap(memory, bytes);
  }
  // Many threads or a sanitizer have taken these addresses.
  std::byte* const range = map_memory(0, arena_alignment + bytes);
  const std::size_t before = distance_to_alignment(range);
  if (before != 0) munmap(range, before);
  munmap(range + before + bytes, arena_alignment - before);
  return range + before;
}

}  // namespace

Arena::Arena() : begin_(map_aligned(mapped_bytes)) {}

Arena::~Arena() { munmap(begin_, mapped_bytes); }

void* Arena::allocate(std::size_t bytes) noexcept {
  if (bytes > mapped_bytes - end_) return nullptr;
  if (end_ + bytes > writable_) {
    const std::size_t wanted =
        std::min(mapped_bytes, ((end_ + bytes) / resident_bytes + 1) * resident_bytes);
    has_failed_ = has_failed_ || mprotect(begin_, wanted, PROT_READ | PROT_WRITE) != 0;
    if (has_failed_) return nullptr;
    writable_ = wanted;
  }
  void* const block = begin_ + end_;
  end_ += (bytes + 7) / 8 * 8;
  return block;
}

void Arena::save() {
  if (end_ > reserved_bytes) throw std::logic_error("the libraries of Lua outgrew their memory");
  saved_.assign(begin_, begin_ + end_);
  end_ = reserved_bytes;
}

void Arena::rewind() noexcept {
  std::memcpy(begin_, saved_.data(), saved_.size());
  if (writable_ > resident_bytes) {
    madvise(begin_ + resident_bytes, writable_ - resident_bytes, MADV_DONTNEED);
    mprotect(begin_ + resident_bytes, writable_ - resident_bytes, PROT_NONE);
    writable_ = resident_bytes;
  }
  has_failed_ = false;
  end_ = reserved_bytes;
}

}  // namespace piccolo::store::lua
