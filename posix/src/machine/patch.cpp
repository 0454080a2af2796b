#include "machine/patch.hpp"

#include <emmintrin.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <iterator>
#include <optional>

#include "machine/cpu.hpp"
#include "machine/disassembler.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t stub_bytes = 17;
constexpr std::size_t mov_bytes = 5;
constexpr std::size_t pattern_bytes = mov_bytes + 2;

// The offsets of a pattern of at least two bytes. Compares its last two at 16 places at once, which
// is several times as fast as memmem(3) for patterns this short.
std::vector<std::uint32_t> find_all(std::span<const std::byte> code,
                                    std::span<const std::uint8_t> pattern) {
  std::vector<std::uint32_t> found;
  const auto check = [&](std::size_t at) {
    if (std::memcmp(&code[at], pattern.data(), pattern.size()) == 0)
      found.push_back(static_cast<std::uint32_t>(at));
  };
  const auto matches = [&](std::size_t at, std::size_t index) {
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(&code[at + index]));
    return _mm_movemask_epi8(
        _mm_cmpeq_epi8(bytes, _mm_set1_epi8(static_cast<char>(pattern[index]))));
  };
  const std::size_t last = pattern.size() - 1;
  std::size_t at = 0;
  for (; at + last + sizeof(__m128i) <= code.size(); at += sizeof(__m128i)) {
    auto places = static_cast<unsigned>(matches(at, last - 1) & matches(at, last));
    for (; places != 0; places &= places - 1)
      check(at + static_cast<std::size_t>(std::countr_zero(places)));
  }
  for (; at + last < code.size(); ++at) check(at);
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
  for (const std::uint32_t at : sites.unrepeatable) code[at] = std::byte{invalid_opcode};
}

namespace {

// ---- places that may have an instruction, in ascending order ----

std::vector<std::uint32_t> possible_calls(std::span<const std::byte> code) {
  // syscall(2) gets the number from its caller. The instruction before the call is as long as a
  // jump.
  constexpr std::array<std::uint8_t, pattern_bytes> any_call{0x4c, 0x8b, 0x4c, 0x24, 8, 0x0f, 0x05};
  std::vector<std::uint32_t> found = find_all(code, any_call);
  // Numbers of system calls are below 512, so two bytes of them are 0.
  constexpr std::array<std::uint8_t, 4> end_of_call{0, 0, 0x0f, 0x05};
  constexpr std::uint32_t before = 3;
  for (const std::uint32_t at : find_all(code, end_of_call)) {
    if (at >= before && code[at - before] == std::byte{0xb8} && code[at - 1] <= std::byte{1})
      found.push_back(at - before);
  }
  std::ranges::sort(found);
  return found;
}

std::vector<std::uint32_t> possibly_unrepeatable(std::span<const std::byte> code) {
  // 0f c7 f0 to 0f c7 ff are rdrand, rdseed and rdpid, with the register in the last byte.
  constexpr std::array<std::uint8_t, 2> rdrand{0x0f, 0xc7};
  std::vector<std::uint32_t> found = find_all(code, rdrand);
  std::erase_if(found, [&](std::size_t at) {
    return at + 2 >= code.size() || code[at + 2] < std::byte{0xf0};
  });
  constexpr std::array<std::uint8_t, 2> rdtsc{0x0f, 0x31};
  constexpr std::array<std::uint8_t, 3> rdtscp{0x0f, 0x01, 0xf9};
  std::ranges::copy(find_all(code, rdtsc), std::back_inserter(found));
  std::ranges::copy(find_all(code, rdtscp), std::back_inserter(found));
  std::ranges::sort(found);
  return found;
}

}  // namespace

PatchSites find_patch_sites(std::span<const std::byte> code, int file, std::uint64_t offset) {
  PatchSites sites;
  const std::vector<std::uint32_t> calls = possible_calls(code);
  const std::vector<std::uint32_t> unrepeatable = possibly_unrepeatable(code);
  if (calls.empty() && unrepeatable.empty()) return sites;
  Disassembler disassembler(code, file, offset);
  for (const std::uint32_t at : calls) {
    const std::optional<Instruction> found = disassembler.in_function(at);
    if (found && found->begin == at) sites.calls.push_back(at);
  }
  std::vector<std::size_t> elsewhere;
  for (const std::uint32_t at : unrepeatable) {
    const std::optional<Instruction> found = disassembler.in_function(at);
    if (!found) elsewhere.push_back(at);
    if (found && found->is_unrepeatable && found->opcode == at) sites.unrepeatable.push_back(at);
  }
  for (const Instruction& each : disassembler.after_jumps(elsewhere)) {
    if (each.is_unrepeatable) sites.unrepeatable.push_back(static_cast<std::uint32_t>(each.opcode));
  }
  return sites;
}

}  // namespace piccolo::posix
