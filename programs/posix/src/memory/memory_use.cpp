#include "memory/memory_use.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <string_view>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

bool takes_memory(const Area& area) noexcept {
  return (area.protection & PROT_WRITE) != 0 ||
         (area.object == nullptr && area.pages != Area::Pages::none);
}

bool has_private_pages(const Area& area) noexcept {
  return takes_memory(area) && !area.is_shared && area.pages != Area::Pages::none;
}

bool has_data_pages(const Area& area) noexcept {
  return has_private_pages(area) && area.real_protection() == (PROT_READ | PROT_WRITE);
}

Extent real_extent(std::uint64_t begin, const Area& area) noexcept {
  std::uint64_t at = area.parked != 0 ? area.parked : begin;
  if (area.common != nullptr) at = area.common->location();
  return {at, at + area.end - begin};
}

void drop_zeros_in(Extent pages) noexcept {
  std::uint64_t first = pages.begin;
  for (std::uint64_t at = pages.begin; at <= pages.end; at += page_bytes) {
    if (at < pages.end && is_zero_page(at)) continue;
    if (at > first) advise_pages(first, at - first, MADV_DONTNEED);
    first = at + page_bytes;
  }
}

}  // namespace

std::uint64_t usable_bytes(const AddressSpace& memory, std::set<const CommonPages*>& counted) {
  std::uint64_t bytes = 0;
  for (const auto& [begin, area] : memory.areas().map()) {
    const bool is_common = area.is_shared && area.common != nullptr;
    if (takes_memory(area) && (!is_common || counted.insert(area.common.get()).second))
      bytes += area.end - begin;
  }
  return bytes;
}

std::uint64_t private_bytes(const AddressSpace& memory) {
  std::uint64_t bytes = 0;
  Extent run;  // a heap has thousands of adjacent areas
  for (const auto& [begin, area] : memory.areas().map()) {
    if (!has_private_pages(area) || area.common != nullptr || area.part == Area::Part::stubs)
      continue;
    const Extent pages = real_extent(begin, area);
    if (pages.begin != run.end) bytes += written_bytes(std::exchange(run, pages));
    run.end = pages.end;
  }
  return bytes + written_bytes(run);
}

void drop_zero_pages(const AddressSpace& memory) {
  for (const auto& [begin, area] : memory.areas().map()) {
    if (!takes_memory(area) || area.pages != Area::Pages::anonymous) continue;
    const Extent pages = real_extent(begin, area);
    const std::vector<Extent> used = used_pages(pages.begin, pages.size());
    const bool is_hidden = !used.empty() && (area.real_protection() & PROT_READ) == 0;
    if (is_hidden) require_pages(protect_pages(pages.begin, pages.size(), PROT_READ));
    std::ranges::for_each(used, &drop_zeros_in);
    if (is_hidden) require_pages(protect_pages(pages.begin, pages.size(), area.real_protection()));
  }
}

std::vector<Extent> data_pages(const AddressSpace& memory) {
  std::vector<Extent> all;
  for (const auto& [begin, area] : memory.areas().map()) {
    if (!has_data_pages(area)) continue;
    const Extent pages = real_extent(begin, area);
    for (const Extent used : used_pages(pages.begin, pages.size())) all.push_back(used);
  }
  return all;
}

std::string text_in(const AddressSpace& memory, Extent addresses) {
  std::string text;
  for (std::uint64_t at = addresses.begin; at < addresses.end; at = addresses.begin + text.size()) {
    const auto* const found = memory.areas().find(at);
    if (found == nullptr) return {};
    const auto& [begin, area] = *found;
    if (!has_data_pages(area) || area.pages != Area::Pages::anonymous) return {};
    const auto bytes = bytes_at(real_extent(begin, area).begin + at - begin,
                                std::min(area.end, addresses.end) - at);
    const std::string_view part(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    if (part.contains('\0')) return {};
    text += part;
  }
  return text;
}

void peek_data(const AddressSpace& memory, std::uint64_t address, std::span<std::byte> into) {
  const Extent wanted{address, address + into.size()};
  for (const auto& [begin, area] : memory.areas().in(wanted)) {
    if (!has_data_pages(area)) continue;
    const Extent part{std::max(begin, wanted.begin), std::min(area.end, wanted.end)};
    static_cast<void>(copy_from_program(into.subspan(part.begin - address, part.size()),
                                        real_extent(begin, area).begin + part.begin - begin));
  }
}

void SharedUse::add(const AddressSpace& memory) {
  for (const auto& [begin, area] : memory.areas().map()) {
    if (!area.is_shared || !takes_memory(area)) continue;
    Object& object = objects_[memory.shared_place(begin).object];
    object.device = area.object->name.device;
    object.views.emplace(area.offset, real_extent(begin, area));
  }
}

std::pair<std::uint64_t, std::uint64_t> SharedUse::bytes_on_and_off(
    std::uint64_t device) const noexcept {
  std::uint64_t on = 0;
  std::uint64_t off = 0;
  for (const auto& [key, object] : objects_) {
    std::uint64_t counted_until = 0;
    for (const auto& [offset, pages] : object.views) {
      const std::uint64_t skipped = std::max(counted_until, offset) - offset;
      (object.device == device ? on : off) += shared_bytes({pages.begin + skipped, pages.end});
      counted_until = std::max(counted_until, offset + pages.size());
    }
  }
  return {on, off};
}

}  // namespace piccolo::posix
