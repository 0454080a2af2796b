#include "piccolo/os/own_counters.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <span>

#include "piccolo/os/coverage.hpp"
#include "piccolo/os/libgcov.hpp"

namespace piccolo::os {

// libgcov's `gcov_root`, of which the executable and each library have one, and `gcov_master`.
struct GccRoot {
  const GccUnit* units;
  std::uint32_t flags;
  GccRoot* next;
};
struct GccMaster {
  std::uint32_t version;
  GccRoot* roots;
};

// Clang's runtime always has the documented functions. A weak reference does not take gcc's from
// its archive, so this uses the parts of libgcov that each build has.
[[gnu::weak]] void documented_dump() asm("__gcov_dump");
[[gnu::weak]] void documented_reset() asm("__gcov_reset");
[[gnu::weak]] void dump_gcc_root(GccRoot* root) asm("__gcov_dump_one");
[[gnu::weak]] extern GccMaster gcc_master asm("__gcov_master");

namespace {

GccRoot* known_gcc_roots() noexcept {
  if (&gcc_master == nullptr || &dump_gcc_root == nullptr) return nullptr;
  return counter_kinds_of_gcc(gcc_of_version(gcc_master.version)) != 0 ? gcc_master.roots : nullptr;
}

bool has_documented_functions() noexcept {
  return &documented_dump != nullptr && &documented_reset != nullptr;
}

template <class T>
std::span<T> array_at(std::uint64_t address, std::size_t size) noexcept {
  return {std::bit_cast<T*>(static_cast<std::uintptr_t>(address)), size};
}

void reset_gcc_unit(const GccUnit& unit) noexcept {
  const std::size_t kind_count = counter_kinds_of_gcc(gcc_of_version(unit.version));
  const auto words =
      array_at<const std::uint64_t>(std::bit_cast<std::uintptr_t>(&unit + 1), kind_count + 2);
  const auto kinds = static_cast<std::size_t>(
      std::ranges::count_if(words.first(kind_count), [](std::uint64_t each) { return each != 0; }));
  const auto function_count = static_cast<std::uint32_t>(words[kind_count]);
  for (const std::uint64_t function : array_at<const std::uint64_t>(words.back(), function_count)) {
    if (function == 0) continue;
    for (const GccArray& each : array_at<const GccArray>(function + sizeof(GccFunction), kinds))
      std::ranges::fill(array_at<std::uint64_t>(each.address, each.size), 0);
  }
}

}  // namespace

bool has_own_counters() noexcept {
  return is_coverage_wanted() && (has_documented_functions() || known_gcc_roots() != nullptr);
}

void reset_own_counters() noexcept {
  if (!has_own_counters()) return;
  if (has_documented_functions()) return documented_reset();
  for (const GccRoot* root = known_gcc_roots(); root != nullptr; root = root->next) {
    for (const GccUnit* unit = root->units; unit != nullptr;
         unit = array_at<const GccUnit>(unit->next, 1).data())
      reset_gcc_unit(*unit);
  }
}

void write_own_counters() noexcept {
  if (!has_own_counters()) return;
  if (has_documented_functions()) return documented_dump();
  for (GccRoot* root = known_gcc_roots(); root != nullptr; root = root->next) dump_gcc_root(root);
}

}  // namespace piccolo::os
