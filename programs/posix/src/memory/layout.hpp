#pragma once

// Where the memory of programs lies in the address space of the simulator.

#include <cstdint>

#include "machine/guard.hpp"

namespace piccolo::posix::layout {

inline constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
inline constexpr std::uint64_t gibibyte = std::uint64_t{1} << 30U;
inline constexpr std::uint64_t tebibyte = std::uint64_t{1} << 40U;

// ---- addresses ----

inline constexpr std::uint64_t lowest = 64 << 10;           // vm.mmap_min_addr
inline constexpr std::uint64_t highest = 0x7fff'ffff'f000;  // TASK_SIZE
// Programs without -pie, and MAP_32BIT. AddressSanitizer's shadow begins just above.
inline constexpr std::uint64_t low_end = 0x7fff'0000;
inline constexpr std::uint64_t low_mappings = gibibyte;
// Go's race detector has its shadow memory here.
inline constexpr std::uint64_t go_shadow = programs_begin;
// Each process has a home, where its memory is unless it asks for other addresses.
inline constexpr std::uint64_t homes = go_shadow + 4 * tebibyte;
// The memory of a process is here while another one has its addresses.
inline constexpr std::uint64_t parking = homes + 8 * tebibyte;
// Mappings that do not fit into the home.
inline constexpr std::uint64_t wide = parking + 4 * tebibyte;
inline constexpr std::uint64_t wide_end = programs_end;

// ---- offsets in a home ----

// Code must be near the stubs (`CallStubs`). The first part stays empty, so that small offsets from
// null pointers are faults.
inline constexpr std::uint64_t stubs = mebibyte;
inline constexpr std::uint64_t stubs_bytes = mebibyte;
inline constexpr std::uint64_t images = 16 * mebibyte;
inline constexpr std::uint64_t heap = 2 * gibibyte - 16 * mebibyte;
inline constexpr std::uint64_t heap_end = 14 * gibibyte;
inline constexpr std::uint64_t others = 18 * gibibyte;

// A program without -pie has stubs of its own, after its last segment.
inline constexpr std::uint64_t low_stubs_bytes = 256 << 10;

}  // namespace piccolo::posix::layout
