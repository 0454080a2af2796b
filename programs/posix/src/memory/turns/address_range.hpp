#pragma once

// The address space of the simulator is divided into ranges of 64 GiB. Several processes can have
// memory in one range: those that were forked from each other, programs without -pie, programs that
// ask for the same fixed addresses, and any programs once all homes are taken. The memory of one of
// them is there, and that of the others is parked until they run.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "memory/breakpoints.hpp"
#include "memory/file_version.hpp"
#include "memory/map.hpp"
#include "memory/turns/spare_pages.hpp"
#include "memory/turns/swapper.hpp"

namespace piccolo::posix {

class AddressSpace;
class CommonPages;

class AddressRange {
 public:
  static constexpr std::uint64_t bytes = std::uint64_t{64} << 30U;
  static constexpr int places = 128;  // for homes

  // A new home. Null if something else is there.
  static std::shared_ptr<AddressRange> at(int place);
  // A new home that ThreadSanitizer accepts. Throws std::runtime_error if there is none left.
  static std::shared_ptr<AddressRange> for_thread_sanitizer();
  // For memory away from the home. Null if the simulator needs these addresses itself.
  static std::shared_ptr<AddressRange> containing(std::uint64_t address);
  // Whether it can give all of these addresses, on any machine.
  static bool are_available(Extent addresses);
  // Those that `containing` has given to this thread, by their first addresses.
  static std::map<std::uint64_t, std::weak_ptr<AddressRange>>& away_from_homes() noexcept;
  static Extent extent_around(std::uint64_t address) noexcept;

  ~AddressRange();
  AddressRange(const AddressRange&) = delete;
  AddressRange& operator=(const AddressRange&) = delete;

  int place() const noexcept;

  const Extent extent;
  std::size_t members = 0;  // address spaces
  AddressSpace* present = nullptr;
  std::set<CommonPages*> common_in_place;
  SparePages spare;
  std::map<std::uint64_t, Swapper> swappers;  // by address
  // Of programs without -pie, by file and address.
  std::map<std::pair<FileVersion, std::uint64_t>, std::weak_ptr<CommonPages>> constants;

 private:
  explicit AddressRange(Extent addresses) noexcept : extent(addresses) {}
  static std::shared_ptr<AddressRange> claim(Extent addresses);
};

// Memory that is the same for several members of a range: code, constants and shared mappings. It
// stays in place for as long as only these take turns. The range must outlive it.
class CommonPages {
 public:
  // They are in place.
  CommonPages(AddressRange& range, Extent pages);
  ~CommonPages();
  CommonPages(const CommonPages&) = delete;
  CommonPages& operator=(const CommonPages&) = delete;

  std::uint64_t address() const noexcept { return pages_.begin; }
  bool is_parked() const noexcept { return parked_ != 0; }
  std::uint64_t location() const noexcept { return is_parked() ? parked_ : pages_.begin; }
  // Returns where they are then.
  std::uint64_t park();
  void move_in();
  // Leaves them in place for their last user.
  void disown() noexcept;
  void clear_breakpoints() noexcept { breakpoints.clear(location()); }

  Breakpoints breakpoints;

 private:
  AddressRange& range_;
  Extent pages_;
  std::uint64_t parked_ = 0;
};

}  // namespace piccolo::posix
