#pragma once

// The first members of `FILE` in the memory of a program.

#include <array>
#include <cstdint>

namespace piccolo::posix {

struct MuslFile {
  bool is_writing() const noexcept {
    return buffer != 0 && write_base == buffer && write_end == buffer + buffer_size;
  }

  std::array<std::uint64_t, 4> flags_and_input;
  std::uint64_t write_end;
  std::uint64_t write_position;
  std::uint64_t zero;
  std::uint64_t write_base;
  std::array<std::uint64_t, 3> functions;
  std::uint64_t buffer;
  std::uint64_t buffer_size;
  std::array<std::uint64_t, 2> neighbours;
  std::int32_t descriptor;
};

}  // namespace piccolo::posix
