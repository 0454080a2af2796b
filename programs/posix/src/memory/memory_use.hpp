#pragma once

// How much memory an address space uses. It does not have to be moved in.

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "memory/address_space.hpp"

namespace piccolo::posix {

// The most that it can use without changing its mappings. Skips the pages in `counted`, and adds
// its own.
std::uint64_t usable_bytes(const AddressSpace& memory, std::set<const CommonPages*>& counted);

// Its private pages that were written. Pages from earlier processes (`SparePages`) count too,
// unless `drop_zero_pages` has removed them.
std::uint64_t private_bytes(const AddressSpace& memory);
void drop_zero_pages(const AddressSpace& memory);

// Where the simulator can read its private, writable pages that may be other than zero.
std::vector<Extent> data_pages(const AddressSpace& memory);
// The text at these addresses of the program. Empty if it has a null byte, or is in other pages.
std::string text_in(const AddressSpace& memory, Extent addresses);
// Reads its private, writable memory. The bytes for other addresses stay as they are.
void peek_data(const AddressSpace& memory, std::uint64_t address, std::span<std::byte> into);

// The pages behind writable shared mappings. Those that several mappings show count once.
class SharedUse {
 public:
  void add(const AddressSpace& memory);
  // Of the files of this device, and of everything else.
  std::pair<std::uint64_t, std::uint64_t> bytes_on_and_off(std::uint64_t device) const noexcept;

 private:
  struct Object {
    std::uint64_t device = 0;
    std::multimap<std::uint64_t, Extent> views;  // real addresses, by the offset in the object
  };
  std::map<const void*, Object> objects_;
};

}  // namespace piccolo::posix
