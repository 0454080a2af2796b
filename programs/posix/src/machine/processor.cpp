#include "machine/processor.hpp"

#include <cpuid.h>

#include <array>
#include <cstddef>
#include <string_view>

namespace piccolo::posix {
namespace {

constexpr std::uint32_t extended = 0x8000'0000;
constexpr std::uint32_t cores = 4;
constexpr std::uint32_t signature = 0x0080'0f12;  // family 23, model 1, stepping 2

constexpr std::uint32_t letters(std::string_view text, std::size_t from) noexcept {
  std::uint32_t word = 0;
  for (std::size_t i = from; i < from + 4 && i < text.size(); ++i)
    word |= static_cast<std::uint32_t>(text[i]) << (8 * (i - from));
  return word;
}

constexpr CpuidLeaf with_vendor(std::uint32_t last_leaf) noexcept {
  constexpr std::string_view vendor = "AuthenticAMD";
  return {last_leaf, letters(vendor, 0), letters(vendor, 8), letters(vendor, 4)};
}

constexpr CpuidLeaf part_of_name(std::size_t from) noexcept {
  constexpr std::string_view name = "Piccolo x86-64-v3";
  return {letters(name, from), letters(name, from + 4), letters(name, from + 8),
          letters(name, from + 12)};
}

enum CacheType : std::uint32_t { data_cache = 1, code_cache = 2, unified_cache = 3 };

// With lines of 64 bytes.
constexpr CpuidLeaf cache(CacheType type, std::uint32_t level, std::uint32_t kibibytes,
                          std::uint32_t ways, std::uint32_t users) noexcept {
  return {type | level << 5U | 1U << 8U | (users - 1) << 14U, (ways - 1) << 22U | 63U,
          kibibytes * 1024 / 64 / ways - 1, 0};
}

CpuidLeaf real_cpuid(std::uint32_t leaf) noexcept {
  CpuidLeaf found;
  __get_cpuid_count(leaf, 0, &found.eax, &found.ebx, &found.ecx, &found.edx);
  return found;
}

struct KnownLeaf {
  std::uint32_t leaf = 0;
  int subleaf = -1;  // any
  CpuidLeaf value;
};

// Without RDRAND, RDSEED and RDTSCP, so that compilers in programs do not generate them.
auto known_leaves() noexcept {
  constexpr std::uint32_t basic_ecx = bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B |
                                      bit_SSE4_1 | bit_SSE4_2 | bit_MOVBE | bit_POPCNT | bit_AES |
                                      bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C;
  constexpr std::uint32_t fpu_tsc_clflush_htt = 1U | 1U << 4U | 1U << 19U | 1U << 28U;
  constexpr std::uint32_t basic_edx =
      fpu_tsc_clflush_htt | bit_CMPXCHG8B | bit_CMOV | bit_MMX | bit_FXSAVE | bit_SSE | bit_SSE2;
  constexpr std::uint32_t topology = 1U << 22U;
  constexpr std::uint32_t syscall_nx_lm = 1U << 11U | 1U << 20U | 1U << 29U;
  const std::uint32_t extended_ecx = real_cpuid(extended + 1).ecx & (bit_LAHF_LM | bit_LZCNT);
  // The dynamic linker lets xsave store the registers of AVX-512 wherever they really exist.
  constexpr std::uint32_t xsave_bytes = 2696;
  return std::to_array<KnownLeaf>({
      {0, -1, with_vendor(0xd)},
      {1, -1, {signature, cores << 16U | 8U << 8U, real_cpuid(1).ecx & basic_ecx, basic_edx}},
      {7, 0, {0, real_cpuid(7).ebx & (bit_BMI | bit_AVX2 | bit_BMI2), 0, 0}},
      {0xd, 0, {simulated_state_components, xsave_bytes, xsave_bytes, 0}},
      {0xd, 2, {256, 576, 0, 0}},
      {extended, -1, with_vendor(extended + 0x1e)},
      {extended + 1, -1, {signature, 0, extended_ecx | topology, syscall_nx_lm}},
      {extended + 2, -1, part_of_name(0)},
      {extended + 3, -1, part_of_name(16)},
      {extended + 5, -1, {0, 0, 0x2008'0140, 0x2004'0140}},  // the caches below, in an older format
      {extended + 6, -1, {0, 0, 0x0200'6140, 0x0040'8140}},
      {extended + 8, -1, {0x3030, 0, 2U << 12U | (cores - 1), 0}},  // 48 bits in an address
      {extended + 0x1d, 0, cache(data_cache, 1, 32, 8, 1)},
      {extended + 0x1d, 1, cache(code_cache, 1, 32, 4, 1)},
      {extended + 0x1d, 2, cache(unified_cache, 2, 512, 8, 1)},
      {extended + 0x1d, 3, cache(unified_cache, 3, 8192, 16, cores)},
  });
}

const auto leaves = known_leaves();

}  // namespace

CpuidLeaf simulated_cpuid(std::uint32_t leaf, std::uint32_t subleaf) noexcept {
  for (const KnownLeaf& each : leaves) {
    const bool has_subleaf =
        each.subleaf < 0 || static_cast<std::uint32_t>(each.subleaf) == subleaf;
    if (each.leaf == leaf && has_subleaf) return each.value;
  }
  return {};
}

}  // namespace piccolo::posix
