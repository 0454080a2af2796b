#include "memory/breakpoints.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <utility>

#include "machine/debug_hooks.hpp"

namespace piccolo::posix {

std::byte& Breakpoints::byte_of(const CodePoint& point, std::uint64_t begin) const noexcept {
  return bytes_at(begin + point.offset - offset_, 1).front();
}

void Breakpoints::lift_all(std::uint64_t begin) noexcept {
  for (const CodePoint& each : points_) byte_of(each, begin) = each.first_byte;
  points_.clear();
}

void Breakpoints::set(Extent pages, std::uint64_t offset, const std::vector<CodePoint>& points) {
  const auto first = std::ranges::lower_bound(points, offset, {}, &CodePoint::offset);
  const auto end = std::ranges::lower_bound(points, offset + pages.size(), {}, &CodePoint::offset);
  if (first == end) return clear(pages.begin);
  if (debug_hooks != nullptr) debug_hooks->pages_change(pages.begin, pages.size());
  is_deferred_ = false;
  if (points_.empty())
    require_pages(protect_pages(pages.begin, pages.size(), PROT_READ | PROT_WRITE | PROT_EXEC));
  lift_all(pages.begin);
  pages_ = pages;
  offset_ = offset;
  for (const CodePoint& each : std::span(first, end)) {
    if (byte_of(each, pages.begin) == each.first_byte) put_back(points_.emplace_back(each));
  }
  if (points_.empty())
    require_pages(protect_pages(pages.begin, pages.size(), PROT_READ | PROT_EXEC));
}

void Breakpoints::defer(Extent pages) {
  pages_ = pages;
  if (!std::exchange(is_deferred_, true))
    require_pages(protect_pages(pages.begin, pages.size(), PROT_READ));
}

void Breakpoints::clear(std::uint64_t begin) noexcept {
  version = 0;
  if (!std::exchange(is_deferred_, false) && points_.empty()) return;
  ++code_changes;
  if (debug_hooks != nullptr) debug_hooks->pages_change(begin, pages_.size());
  lift_all(begin);
  protect_pages(begin, pages_.size(), PROT_READ | PROT_EXEC);
}

const CodePoint* Breakpoints::find(std::uint64_t address) const noexcept {
  const std::uint64_t offset = address - pages_.begin + offset_;
  const auto found = std::ranges::lower_bound(points_, offset, {}, &CodePoint::offset);
  if (found == points_.end() || found->offset != offset) return nullptr;
  return byte_of(*found, pages_.begin) == breakpoint_opcode ? &*found : nullptr;
}

void Breakpoints::lift(const CodePoint& point) const noexcept {
  byte_of(point, pages_.begin) = point.first_byte;
}

void Breakpoints::put_back(const CodePoint& point) const noexcept {
  byte_of(point, pages_.begin) = breakpoint_opcode;
}

}  // namespace piccolo::posix
