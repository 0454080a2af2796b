#pragma once

// The structures in which gcc describes the coverage counters of an object file. See libgcov.h in
// its source. Addresses are numbers, because they can be those of another process.

#include <cstdint>

namespace piccolo::os {

// The beginning of `gcov_info`. A pointer for each kind of counter follows, which is null unless
// the unit has that kind. Then come the number of functions and a pointer to their list.
struct GccUnit {
  std::uint32_t version;
  std::uint64_t next;
  std::uint32_t stamp;
  std::uint32_t checksum;  // since gcc 12
  std::uint64_t path;
};

// `gcov_fn_info`, which is followed by a `GccArray` for each kind that the unit has.
struct GccFunction {
  std::uint64_t unit;
  std::uint32_t id;
  std::uint32_t line_checksum;
  std::uint32_t graph_checksum;
};

struct GccArray {
  std::uint32_t size;
  std::uint64_t address;
};

// The major version. `version` is four letters, such as "408*" for gcc 4.8 and "B22*" for 12.2.
constexpr int gcc_of_version(std::uint32_t version) noexcept {
  const auto first = static_cast<int>(version >> 24U);
  const auto second = static_cast<int>(version >> 16U & 0xffU);
  return first < 'A' ? first - '0' : 10 * (first - 'A') + second - '0';
}

// 0 for a major version whose structures are not known.
constexpr std::uint32_t counter_kinds_of_gcc(int version) noexcept {
  if (version >= 10 && version <= 13) return 8;
  if (version == 14) return 9;
  return version == 15 || version == 16 ? 10 : 0;
}

}  // namespace piccolo::os
