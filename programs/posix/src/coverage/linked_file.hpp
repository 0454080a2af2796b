#pragma once

// An executable or a library as it would be in memory at the base address 0, before any of its code
// has run. Reading the file instead of a process means that a program which corrupts its memory
// cannot mislead the simulator.

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "memory/map.hpp"

namespace piccolo::posix {

class LinkedFile {
 public:
  // `file` is a descriptor. A file that is not valid has no content.
  explicit LinkedFile(int file);

  // From this address to the end of its segment's content; empty if there is none.
  std::string_view from(std::uint64_t address) const noexcept;
  // These two give zeros and the empty string at other addresses.
  template <class T>
  T value(std::uint64_t address) const noexcept {
    T found{};
    const std::string_view bytes = from(address);
    if (bytes.size() >= sizeof found) std::memcpy(&found, bytes.data(), sizeof found);
    return found;
  }
  std::string_view text(std::uint64_t address) const noexcept;

  bool is_writable(std::uint64_t address, std::uint64_t size) const noexcept;
  bool is_code(std::uint64_t address) const noexcept;
  // The addresses of its initialised, writable data.
  std::vector<Extent> data() const;
  // The functions in `.init_array`.
  std::vector<std::uint64_t> constructors() const;
  // The first address of its code, minus the offset of that code in the file.
  std::uint64_t code_shift() const noexcept;

 private:
  struct Segment {
    Elf64_Phdr header;
    std::string content;
  };

  const Segment* segment_at(std::uint64_t address) const noexcept;
  void relocate(Extent table);

  std::vector<Segment> segments_;
  Extent constructors_;
};

}  // namespace piccolo::posix
