// Processes with the same addresses take turns at them: those that were forked from each other
// (fork(2)), and programs without -pie. Moving memory changes the page tables only, but costs a
// microsecond or more for each area. So code and constants of forked processes stay where they are,
// for all of them, until one changes them.

#include <sys/mman.h>

#include <algorithm>
#include <stdexcept>
#include <system_error>

#include "memory/address_space.hpp"

namespace piccolo::posix {
namespace {

void require(std::int64_t result) {
  if (result < 0) {
    throw std::system_error(static_cast<int>(-result), std::generic_category(),
                            "cannot move the memory of a program");
  }
}

}  // namespace

thread_local AddressSpace* AddressSpace::in_low = nullptr;

std::uint64_t AddressSpace::parked(std::uint64_t address) const noexcept {
  const std::uint64_t skipped =
      is_low(address) ? layout::parked_low + address : address - home_->begin();
  return parking_->begin() + skipped;
}

void AddressSpace::exchange(AddressSpace*& present) {
  if (present != nullptr) present->move_out(present);
  present = this;
  if (&present == &in_low) require(reserve(low_.begin, low_.end - low_.begin));
  for (const auto& [begin, area] : areas_.map()) {
    if (area.backing == Area::Backing::common || !has_place(present, begin)) continue;
    const std::uint64_t size = area.end - begin;
    require(move_memory(parked(begin), size, begin, size));
  }
}

void AddressSpace::move_out(const AddressSpace* const& present) {
  if (parking_ == nullptr) parking_ = AddressRange::any();
  for (const auto& [begin, area] : areas_.map()) {
    if (area.backing == Area::Backing::common || !has_place(present, begin)) continue;
    const std::uint64_t size = area.end - begin;
    require(move_memory(begin, size, parked(begin), size));
  }
  if (&present == &in_low) unmap(low_.begin, low_.end - low_.begin);
}

AddressSpace::AddressSpace(const AddressSpace& forked_from)
    : home_(forked_from.home_),
      low_(forked_from.low_),
      heap_end_(forked_from.heap_end_),
      stubs_(forked_from.stubs_),
      low_stubs_(forked_from.low_stubs_) {
  home_->members.push_back(this);
}

std::shared_ptr<AddressSpace> AddressSpace::fork() {
  if (!outside_.is_empty())
    throw std::runtime_error("`fork` is not simulated for programs with a sanitizer");
  move_in();
  const std::shared_ptr<AddressSpace> forked(new AddressSpace(*this));
  forked->parking_ = AddressRange::any();
  for (auto each = areas_.from(0); each != areas_.end(); ++each) {
    auto& [begin, area] = *each;
    const bool is_constant =
        area.backing == Area::Backing::file && (area.protection & PROT_WRITE) == 0;
    if (is_constant && !is_low(begin)) area.backing = Area::Backing::common;
    if (area.backing != Area::Backing::common)
      copy(begin, forked->parked(begin), area.end - begin, area);
    forked->areas_.add(begin, area);
  }
  has_common_ = forked->has_common_ = true;
  return forked;
}

std::shared_ptr<AddressSpace> AddressSpace::start_copy() const {
  const std::shared_ptr<AddressSpace> started(new AddressSpace(*this));
  started->areas_ = areas_;
  started->has_common_ = true;
  home_->present = started.get();
  if (low_.end != 0) {
    if (in_low != nullptr) in_low->move_out(in_low);
    in_low = started.get();
    require(reserve(low_.begin, low_.end - low_.begin));
  }
  for (const auto& [begin, area] : areas_.map()) {
    if (area.backing != Area::Backing::common) copy(parked(begin), begin, area.end - begin, area);
  }
  return started;
}

void AddressSpace::copy(std::uint64_t from, std::uint64_t to, std::uint64_t size,
                        const Area& area) {
  if (area.backing == Area::Backing::shared) return require(share_memory(from, size, to));
  require(map_own(to, size, PROT_READ | PROT_WRITE));
  const bool is_readable = (area.protection & PROT_READ) != 0;
  if (!is_readable) require(protect(from, size, PROT_READ));
  if (area.backing == Area::Backing::anonymous) copy_used_pages(from, size, to);
  if (area.backing != Area::Backing::anonymous) copy_file(from, size, to);
  if (!is_readable) require(protect(from, size, area.protection));
  if (area.protection != (PROT_READ | PROT_WRITE)) require(protect(to, size, area.protection));
}

// Before this process changes something there, the others get copies.
void AddressSpace::copy_common(std::uint64_t begin, std::uint64_t end) {
  if (!has_common_) return;
  areas_.split(begin, end);
  for (auto each = areas_.from(begin); each != areas_.end() && each->first < end; ++each) {
    Area& area = each->second;
    if (area.backing != Area::Backing::common) continue;
    area.backing = Area::Backing::file;
    for (AddressSpace* const other : home_->members) {
      if (other == this) continue;
      copy(each->first, other->parked(each->first), area.end - each->first, area);
      other->areas_.add(each->first, area);
      other->has_lost_common_ = true;
    }
  }
}

// Frees what lies between two common areas at once.
void AddressSpace::free_home() const {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  for (const auto& [address, area] : areas_.map()) {
    if (is_low(address)) continue;
    if (area.backing != Area::Backing::common) {
      if (begin == 0) begin = address;
      end = area.end;
    } else if (begin != 0) {
      reserve(begin, end - begin);
      begin = 0;
    }
  }
  if (begin != 0) reserve(begin, end - begin);
}

AddressSpace::~AddressSpace() {
  std::erase(home_->members, this);
  if (home_->present == this) {
    home_->present = nullptr;
    free_home();
  }
  if (in_low != this) return;
  unmap(low_.begin, low_.end - low_.begin);
  in_low = nullptr;
}

}  // namespace piccolo::posix
