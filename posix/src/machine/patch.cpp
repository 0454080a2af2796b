#include "machine/patch.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <initializer_list>

#include "machine/cpu.hpp"
#include "machine/disassembler.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t stub_bytes = 17;
constexpr std::size_t mov_bytes = 5;
constexpr std::size_t pattern_bytes = mov_bytes + 2;

// The offsets of a pattern.
std::vector<std::uint32_t> find_all(std::span<const std::byte> code,
                                    std::span<const std::uint8_t> pattern) {
  std::vector<std::uint32_t> found;
  for (std::size_t at = 0; at < code.size();) {
    const auto rest = code.subspan(at);
    const void* const next = ::memmem(rest.data(), rest.size(), pattern.data(), pattern.size());
    if (next == nullptr) break;
    at = static_cast<std::size_t>(static_cast<const std::byte*>(next) - code.data());
    found.push_back(static_cast<std::uint32_t>(at));
    ++at;
  }
  return found;
}

void write_distance(std::byte* at, const std::byte* to) noexcept {
  const auto distance = static_cast<std::int32_t>(to - (at + sizeof(std::int32_t)));
  std::memcpy(at, &distance, sizeof distance);
}

}  // namespace

CallStubs::CallStubs(std::span<std::byte> memory) noexcept : left_(memory), leave_(memory.data()) {
  constexpr std::array<std::uint8_t, 6> jump{0xff, 0x25, 0, 0, 0, 0};  // jmp *0(%rip)
  put(jump);
  const auto target = reinterpret_cast<std::uint64_t>(&piccolo_posix_leave_program);
  std::memcpy(left_.data(), &target, sizeof target);
  left_ = left_.subspan(sizeof target);
}

void CallStubs::put(std::span<const std::uint8_t> bytes) noexcept {
  std::memcpy(left_.data(), bytes.data(), bytes.size());
  left_ = left_.subspan(bytes.size());
}

void CallStubs::put_distance(const std::byte* to) noexcept {
  write_distance(left_.data(), to);
  left_ = left_.subspan(sizeof(std::int32_t));
}

void CallStubs::add(std::byte* at) noexcept {
  const std::byte* const stub = left_.data();
  constexpr std::array<std::uint8_t, 3> lea_rcx{0x48, 0x8d, 0x0d};  // lea to(%rip), %rcx
  put(lea_rcx);
  put_distance(at + pattern_bytes);
  std::memcpy(left_.data(), at, mov_bytes);
  left_ = left_.subspan(mov_bytes);
  constexpr std::array<std::uint8_t, 1> jmp{0xe9};
  put(jmp);
  put_distance(leave_);
  *at = std::byte{jmp[0]};
  write_distance(at + 1, stub);
}

std::uint64_t CallStubs::add_call(std::uint32_t number) noexcept {
  const auto at = reinterpret_cast<std::uint64_t>(left_.data());
  constexpr std::array<std::uint8_t, 1> mov_eax{0xb8};
  put(mov_eax);
  std::memcpy(left_.data(), &number, sizeof number);
  left_ = left_.subspan(sizeof number);
  constexpr std::array<std::uint8_t, 1> jmp{0xe9};
  put(jmp);
  put_distance(leave_);
  return at;
}

void CallStubs::patch(std::span<std::byte> code, const PatchSites& sites) noexcept {
  for (const std::uint32_t at : sites.calls) {
    if (left_.size() < stub_bytes) break;
    add(&code[at]);
  }
  constexpr std::byte ud2{0x0b};
  for (const std::uint32_t at : sites.random_numbers) code[at] = ud2;
  constexpr std::byte ud1{0xb9};
  for (const std::uint32_t at : sites.time_stamps) code[at] = ud1;
}

namespace {

bool has(std::span<const std::byte> code, std::size_t at,
         std::initializer_list<std::uint8_t> bytes) noexcept {
  return at < code.size() && code.size() - at >= bytes.size() &&
         std::ranges::equal(
             bytes, code.subspan(at, bytes.size()),
             [](std::uint8_t a, std::byte b) { return std::byte{a} == b; });
}

// ---- guesses, for code without unwind tables ----

// Distances between places in the code can have the same bytes, but they are below 16 MiB, so 00 or
// ff follows.
bool looks_like_rdrand(std::span<const std::byte> code, std::size_t at) noexcept {
  return !has(code, at + 3, {0x00}) && !has(code, at + 3, {0xff});
}

// The instruction is too short to be found alone, but others are next to it.
bool looks_like_rdtsc(std::span<const std::byte> code, std::size_t at) noexcept {
  const std::size_t next = at + 2;
  const bool is_after_lfence = at >= 3 && has(code, at - 3, {0x0f, 0xae, 0xe8});  // as in Go
  const bool is_before_shift = has(code, next, {0x48, 0xc1, 0xe2, 0x20});         // of rdx
  const bool is_before_move = has(code, next, {0x48, 0x89}) || has(code, next, {0x49, 0x89});
  const bool is_then_shifted = has(code, next + 6, {0x20});  // shl $32, of the other register
  return is_after_lfence || is_before_shift || (is_before_move && is_then_shifted);
}

}  // namespace

PatchSites find_patch_sites(std::span<const std::byte> code, int file, std::uint64_t offset) {
  PatchSites sites;
  // Numbers of system calls are below 512, so two bytes of them are 0.
  constexpr std::array<std::uint8_t, 4> end_of_call{0, 0, 0x0f, 0x05};
  constexpr std::uint32_t before = 3;
  for (const std::uint32_t at : find_all(code, end_of_call)) {
    if (at < before || code[at - before] != std::byte{0xb8} || code[at - 1] > std::byte{1})
      continue;
    sites.calls.push_back(at - before);
  }
  // syscall(2) gets the number from its caller. The instruction before the call is as long as a
  // jump.
  constexpr std::array<std::uint8_t, pattern_bytes> any_call{0x4c, 0x8b, 0x4c, 0x24, 8, 0x0f, 0x05};
  for (const std::uint32_t at : find_all(code, any_call)) sites.calls.push_back(at);
  const Disassembler disassembler(code, file, offset);
  // 0f c7 f0 to 0f c7 ff are the instructions, with the register in the last byte.
  constexpr std::array<std::uint8_t, 2> opcode{0x0f, 0xc7};
  for (const std::uint32_t at : find_all(code, opcode)) {
    if (at + 3 >= code.size() || code[at + 2] < std::byte{0xf0}) continue;
    if (disassembler.is_opcode(at).value_or(looks_like_rdrand(code, at)))
      sites.random_numbers.push_back(at + 1);
  }
  constexpr std::array<std::uint8_t, 2> rdtsc{0x0f, 0x31};
  constexpr std::array<std::uint8_t, 3> rdtscp{0x0f, 0x01, 0xf9};
  for (const std::uint32_t at : find_all(code, rdtsc)) {
    if (disassembler.is_opcode(at).value_or(looks_like_rdtsc(code, at)))
      sites.time_stamps.push_back(at + 1);
  }
  for (const std::uint32_t at : find_all(code, rdtscp)) {
    if (disassembler.is_opcode(at).value_or(true)) sites.time_stamps.push_back(at + 1);
  }
  return sites;
}

}  // namespace piccolo::posix
