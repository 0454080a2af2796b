// Finds the instructions that patch.hpp changes. A fast search gives the places that look like one,
// and the disassembler decides.

#include <emmintrin.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <utility>

#include "machine/coverage_marks.hpp"
#include "machine/disassembler.hpp"
#include "machine/patch.hpp"

namespace piccolo::posix {
namespace {

using Pattern = std::initializer_list<std::uint8_t>;

// Where the first two bytes of an instruction of interest are, in ascending order. One pass looks
// at 16 places at once.
std::vector<std::uint32_t> find_opcodes(std::span<const std::byte> code) {
  std::vector<std::uint32_t> found;
  const auto search = [&found](const std::byte* bytes, std::size_t offset) {
    const __m128i first = _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes));
    const __m128i second = _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes + 1));
    const auto where = [](__m128i all, std::uint8_t wanted) {
      const __m128i equal = _mm_cmpeq_epi8(all, _mm_set1_epi8(static_cast<char>(wanted)));
      return static_cast<unsigned>(_mm_movemask_epi8(equal));
    };
    const unsigned after_escape = where(second, 0x01) | where(second, 0x05) | where(second, 0x31) |
                                  where(second, 0xa2) | where(second, 0xc7);
    unsigned places =
        (where(first, 0x0f) & after_escape) | (where(first, 0xf3) & where(second, 0x90));
    for (; places != 0; places &= places - 1)
      found.push_back(static_cast<std::uint32_t>(offset) +
                      static_cast<unsigned>(std::countr_zero(places)));
  };
  std::size_t at = 0;
  for (; at + sizeof(__m128i) < code.size(); at += sizeof(__m128i)) search(&code[at], at);
  std::array<std::byte, sizeof(__m128i) + 1> rest{};
  std::ranges::copy(code.subspan(at), rest.begin());
  search(rest.data(), at);
  return found;
}

bool has(std::span<const std::byte> code, std::size_t at, Pattern pattern) noexcept {
  return at + pattern.size() <= code.size() &&
         std::memcmp(&code[at], pattern.begin(), pattern.size()) == 0;
}

bool follows(std::span<const std::byte> code, std::size_t at, Pattern pattern) noexcept {
  return at >= pattern.size() && has(code, at - pattern.size(), pattern);
}

// ---- system calls ----

// After an instruction that sets the number or an argument in one of the usual ways.
bool may_be_call(std::span<const std::byte> code, std::size_t at) noexcept {
  const bool copies_register = at >= 2 && code[at - 2] == std::byte{0x89};
  return has(code, at, {0x0f, 0x05}) &&
         (copies_register || follows(code, at, {0, 0}) ||
          follows(code, at, {0xbf, 0x9c, 0xff, 0xff, 0xff}) || follows(code, at, {0x31, 0xc0}) ||
          follows(code, at, {0x24, 8}));
}

bool is_movable(const Instruction& instruction) noexcept {
  return instruction.kind == Instruction::Kind::movable ||
         instruction.kind == Instruction::Kind::conditional_jump;
}

void append_moved(CallSite& site, std::span<const std::byte> code, const Instruction& moved) {
  const auto in_stub = static_cast<std::uint32_t>(site.moved.size());
  if (moved.kind == Instruction::Kind::conditional_jump) {
    const auto far_jump = static_cast<std::uint8_t>(0x80U | (moved.last_opcode & 0xfU));
    site.moved.insert(site.moved.end(), {0x0f, far_jump, 0, 0, 0, 0});
    site.distances.push_back({in_stub + 2, static_cast<std::int64_t>(*moved.target)});
    return;
  }
  for (std::size_t at = moved.begin; at < moved.end; ++at)
    site.moved.push_back(std::to_integer<std::uint8_t>(code[at]));
  if (!moved.mentioned) return;
  // The processor counts from the end of the instruction, which can have a constant there.
  const std::size_t constant = moved.end - moved.displacement - sizeof(std::int32_t);
  site.distances.push_back({in_stub + static_cast<std::uint32_t>(moved.displacement - moved.begin),
                            static_cast<std::int64_t>(*moved.mentioned - constant)});
}

// Goes back from the call to an instruction that is as long as a jump.
std::optional<CallSite> site_of(std::span<const std::byte> code, const Disassembler& disassembler,
                                const Instruction& call) {
  constexpr std::size_t jump_bytes = 5;
  constexpr std::size_t most_moved = 6;
  // Go's Syscall6 has only short instructions, and nothing jumps between them.
  const bool is_of_go =
      follows(code, call.begin, {0x48, 0x89, 0xfa, 0x48, 0x89, 0xce, 0x48, 0x89, 0xdf});
  std::vector<Instruction> moved{call};
  const auto has_room = [&] {
    return is_of_go ? moved.size() > 2 : moved.back().end - moved.back().begin >= jump_bytes;
  };
  do {
    const std::optional<Instruction> before = disassembler.before(moved.back());
    if (!before || moved.size() > most_moved) return std::nullopt;
    if (!is_movable(*before)) return std::nullopt;
    moved.push_back(*before);
  } while (!has_room());
  CallSite site;
  site.at = static_cast<std::uint32_t>(moved.back().begin);
  site.end = static_cast<std::uint32_t>(call.end);
  for (; moved.size() > 1; moved.pop_back()) append_moved(site, code, moved.back());
  return site;
}

// ---- emulated instructions ----

bool is_query(std::span<const std::byte> code, std::size_t at) noexcept {
  return has(code, at, {0x0f, 0xa2}) || has(code, at, {0x0f, 0x01, 0xd0});  // cpuid, xgetbv
}

bool reads_time(std::span<const std::byte> code, std::size_t at) noexcept {
  return has(code, at, {0x0f, 0x31}) || has(code, at, {0x0f, 0x01, 0xf9});  // rdtsc, rdtscp
}

bool may_be_emulated(std::span<const std::byte> code, std::size_t at) noexcept {
  // 0f c7 f0 to 0f c7 ff are rdrand, rdseed and rdpid, with the register in the last byte.
  if (has(code, at, {0x0f, 0xc7})) return at + 2 < code.size() && code[at + 2] >= std::byte{0xf0};
  return reads_time(code, at) || is_query(code, at) || has(code, at, {0xf3, 0x90});  // pause
}

bool is_emulated_at(const std::optional<Instruction>& found, std::size_t at) noexcept {
  return found && found->kind == Instruction::Kind::emulated && found->opcode == at;
}

// 0 unless the bytes are those of a `nop` with room for two jumps.
std::size_t length_of_long_nop(std::span<const std::byte> code, std::size_t at) noexcept {
  constexpr std::size_t most_prefixes = 7;
  std::size_t prefixes = 0;
  const auto is_prefix = [&](std::size_t place) {
    return has(code, place, {0x66}) || has(code, place, {0x2e});
  };
  while (prefixes < most_prefixes && is_prefix(at + prefixes)) ++prefixes;
  if (has(code, at + prefixes, {0x0f, 0x1f, 0x80, 0, 0, 0, 0})) return prefixes + 7;
  return has(code, at + prefixes, {0x0f, 0x1f, 0x84, 0, 0, 0, 0, 0}) ? prefixes + 8 : 0;
}

// Go aligns functions with `int3`, which is never executed after a `ret`.
std::size_t length_of_padding(std::span<const std::byte> code, std::size_t at) noexcept {
  const bool has_traps = has(code, at - 1, {0xc3, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc, 0xcc});
  return has_traps ? 7 : length_of_long_nop(code, at);
}

// Looks for padding from `free` on. Most are never executed, so the instruction before one tells
// where it begins.
std::optional<PaddedSite> padded_site(std::span<const std::byte> code, Disassembler& disassembler,
                                      std::uint32_t at, std::uint32_t free) {
  constexpr std::uint32_t reach = 127;  // of a short jump
  for (std::uint32_t nop = std::max(free, at - std::min(at, reach)); nop <= at + reach; ++nop) {
    const auto length = static_cast<std::uint32_t>(length_of_padding(code, nop));
    if (length == 0) continue;
    const std::optional<Instruction> before = disassembler.in_function(nop - 1);
    const bool may_be_trap = before && has(code, nop, {0xcc}) && before->begin != nop - 1;
    if (before && before->end == nop && !may_be_trap) return PaddedSite{at, nop, nop + length};
  }
  return std::nullopt;
}

// `instructions` are those of its function.
std::optional<CallSite> unpadded_site(std::span<const std::byte> code,
                                      std::span<const Instruction> instructions, std::uint32_t at) {
  constexpr std::size_t jump_bytes = 5;
  CallSite site{at, at + (has(code, at, {0x0f, 0x01}) ? 3 : 2), {}, {}};
  auto next =
      std::ranges::lower_bound(instructions, std::size_t{site.end}, {}, &Instruction::begin);
  for (; site.end < at + jump_bytes; ++next) {
    if (next == instructions.end() || next->begin != site.end) return std::nullopt;
    const bool shifts_high_half = has(code, site.end, {0x48, 0xc1, 0xe2, 0x20});  // shl $32, %rdx
    if (!is_movable(*next) && !shifts_high_half) return std::nullopt;
    append_moved(site, code, *next);
    site.end = static_cast<std::uint32_t>(next->end);
  }
  // A table of jumps can lead anywhere. But a `pause` that traps would make a spin loop too slow,
  // and no case of a `switch` is likely to begin in the middle of one.
  const auto may_enter = [&](const Instruction& each) {
    if (each.target) return *each.target > at && *each.target < at + jump_bytes;
    return reads_time(code, at) && each.last_opcode == 0xff &&
           each.kind == Instruction::Kind::other && each.access == Instruction::Access::none;
  };
  if (std::ranges::any_of(instructions, may_enter)) return std::nullopt;
  return site;
}

// The cold part of a function is a function of its own, and jumps back. Other bytes may look like
// such a jump, which only costs a stub.
void remove_entered(std::span<const std::byte> code, std::vector<CallSite>& sites) {
  constexpr std::size_t jump_bytes = 5;
  for (std::size_t at = 1; !sites.empty() && at + jump_bytes <= code.size(); ++at) {
    const auto opcode = std::to_integer<unsigned>(code[at]);
    if (opcode != near_jump && ((opcode & 0xf0U) != 0x80U || code[at - 1] != std::byte{0x0f}))
      continue;
    std::int32_t distance = 0;
    std::memcpy(&distance, &code[at + 1], sizeof distance);
    const std::size_t target = at + jump_bytes + static_cast<std::size_t>(distance);
    const auto next = std::ranges::lower_bound(
        sites, target, {}, [](const CallSite& each) { return std::size_t{each.at}; });
    if (next != sites.begin() && target < std::prev(next)->at + jump_bytes)
      sites.erase(std::prev(next));
  }
}

void add_unpadded(std::span<const std::byte> code, const Disassembler& disassembler,
                  std::span<const std::uint32_t> places, PatchSites& sites) {
  const FunctionRange* decoded = nullptr;
  std::vector<Instruction> instructions;
  for (const std::uint32_t at : places) {
    const FunctionRange* const function = disassembler.function_at(at);
    if (std::exchange(decoded, function) != function)
      instructions = disassembler.instructions_of(*function);
    auto site = unpadded_site(code, instructions, at);
    const auto overlaps = [&](const CallSite& call) {
      return call.at < site->end && at < call.end;
    };
    if (site && std::ranges::none_of(sites.calls, overlaps))
      sites.unpadded.push_back(std::move(*site));
  }
  remove_entered(code, sites.unpadded);
}

// Whether the instruction that ends here puts the number of a leaf into this register.
bool follows_load(std::span<const std::byte> code, std::size_t at, std::uint8_t number) noexcept {
  const auto both_operands = static_cast<std::uint8_t>(0xc0 + 9 * number);
  if (follows(code, at, {0x31, both_operands}) || follows(code, at, {0x33, both_operands}))
    return true;  // xor
  constexpr std::size_t mov_bytes = 5;
  std::uint32_t value = 0;
  if (at < mov_bytes || code[at - mov_bytes] != static_cast<std::byte>(0xb8 + number)) return false;
  std::memcpy(&value, &code[at - sizeof value], sizeof value);
  return (value & 0x3fff'ffc0U) == 0;
}

}  // namespace

PatchSites find_patch_sites(std::span<const std::byte> code, int file, std::uint64_t offset) {
  PatchSites sites;
  std::vector<std::uint32_t> calls;
  std::vector<std::uint32_t> emulated;
  for (const std::uint32_t at : find_opcodes(code)) {
    if (may_be_call(code, at)) calls.push_back(at);
    if (may_be_emulated(code, at)) emulated.push_back(at);
  }
  Disassembler disassembler(code, file, offset);
  sites.unknown_percent = disassembler.unknown_percent();
  sites.has_coverage = coverage_marks_of(file).any();
  // Unlisted code can be a template that the program copies. A trap also works in the copy, but a
  // jump to a stub does not.
  const auto allows_stubs = [&](std::size_t at) {
    return !disassembler.function_at(at)->is_unlisted;
  };
  for (const std::uint32_t at : calls) {
    const std::optional<Instruction> found = disassembler.in_function(at);
    if (!found || found->kind != Instruction::Kind::system_call || found->begin != at) continue;
    if (!allows_stubs(at)) continue;
    if (auto site = site_of(code, disassembler, *found)) sites.calls.push_back(std::move(*site));
  }
  std::vector<std::size_t> elsewhere;
  std::vector<std::uint32_t> unpadded;
  for (const std::uint32_t at : emulated) {
    const std::optional<Instruction> found = disassembler.in_function(at);
    if (!found) elsewhere.push_back(at);
    if (!is_emulated_at(found, at)) continue;
    sites.emulated.push_back(at);
    const bool has_stub = has(code, at, {0xf3, 0x90}) || reads_time(code, at);
    if (found->begin != at || !has_stub || !allows_stubs(at)) continue;
    const std::uint32_t free = sites.padded.empty() ? 1 : sites.padded.back().nop_end;
    const auto site = padded_site(code, disassembler, at, free);
    site ? sites.padded.push_back(*site) : unpadded.push_back(at);
  }
  add_unpadded(code, disassembler, unpadded, sites);
  for (const Instruction& each : disassembler.after_jumps(elsewhere)) {
    if (each.kind == Instruction::Kind::emulated)
      sites.emulated.push_back(static_cast<std::uint32_t>(each.opcode));
  }
  return sites;
}

void patch_function(std::span<std::byte> code) {
  code = code.first(std::min<std::size_t>(code.size(), 16 << 10));
  Disassembler disassembler(code);
  std::vector<std::uint32_t> places = find_opcodes(code);
  std::erase_if(places,
                [&](std::size_t at) { return !is_emulated_at(disassembler.in_function(at), at); });
  for (const std::uint32_t at : places) code[at] = std::byte{invalid_opcode};
}

void patch_processor_queries(std::span<std::byte> code) {
  constexpr std::uint8_t eax = 0;
  constexpr std::uint8_t ecx = 1;
  for (const std::uint32_t at : find_opcodes(code)) {
    if (is_query(code, at) && (follows_load(code, at, eax) || follows_load(code, at, ecx)))
      code[at] = std::byte{invalid_opcode};
  }
}

}  // namespace piccolo::posix
