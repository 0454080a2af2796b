#pragma once

// Where an executable or a library that was built with `--coverage` keeps its counters, and which
// .gcda files they belong to. This needs no symbols.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "memory/mapped_object.hpp"

namespace piccolo::posix {

struct CounterArray {
  // The kinds are gcc's. Arcs count how often they were taken. The others, which are those of
  // -fcondition-coverage and -fpath-coverage, are sets of bits.
  static constexpr std::uint32_t arcs = 0;
  static constexpr std::uint32_t first_set = 8;

  std::uint64_t combine(std::uint64_t one, std::uint64_t other) const noexcept {
    return kind == arcs ? one + other : one | other;
  }

  std::uint32_t kind = arcs;
  std::uint32_t size = 0;     // the number of counters, which have 64 bits
  std::uint64_t address = 0;  // relative to the base of the file
};

struct CoveredFunction {
  std::uint32_t id = 0;
  std::uint32_t line_checksum = 0;
  std::uint32_t graph_checksum = 0;
  std::vector<CounterArray> arrays = {};
};

// One object file, and so one .gcda file.
struct CoveredUnit {
  // The major version of gcc whose format it has. Clang imitates an old one.
  int format() const noexcept;

  std::string path;
  std::uint32_t version = 0;
  std::uint32_t stamp = 0;     // identifies the compilation
  std::uint32_t checksum = 0;  // since gcc 12
  std::vector<CoveredFunction> functions = {};
  bool is_of_clang = false;
  std::size_t counter_count = 0;  // of all arrays
};

// The counters of a unit, in the order of its functions and their arrays.
using Counts = std::vector<std::uint64_t>;

struct CounterLayout {
  std::vector<CoveredUnit> units;
  std::uint64_t code_shift = 0;  // see `LinkedFile`
};

// Leaves out what it cannot read, and warns the user of it.
std::shared_ptr<const CounterLayout> counter_layout_of(const MappedObject& file);

}  // namespace piccolo::posix
