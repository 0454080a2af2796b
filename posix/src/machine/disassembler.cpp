#include "machine/disassembler.hpp"

#include <Zydis/Decoder.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <iterator>
#include <set>

namespace piccolo::posix {
namespace {

constexpr std::size_t longest_instruction = 15;

struct Decoded : Instruction {
  bool continues = true;  // with the next instruction
  bool is_call = false;
  bool is_indirect_jump = false;
};

template <std::size_t Count>
bool is_any(ZydisMnemonic mnemonic, const std::array<ZydisMnemonic, Count>& of) noexcept {
  return std::ranges::find(of, mnemonic) != of.end();
}

// Whether it uses no memory but the stack and global variables.
bool has_safe_operands(const ZydisDecodedInstruction& found) noexcept {
  constexpr unsigned has_sib = 4;
  constexpr unsigned rsp = 4;
  const auto& modrm = found.raw.modrm;
  if ((found.attributes & ZYDIS_ATTRIB_HAS_MODRM) == 0) return found.raw.disp.size == 0;
  return modrm.mod == 3 || (modrm.mod == 0 && modrm.rm == 5) ||
         (modrm.rm == has_sib && found.raw.sib.base == rsp && found.raw.rex.B == 0) ||
         found.mnemonic == ZYDIS_MNEMONIC_LEA;
}

Instruction::Kind kind_of(const ZydisDecodedInstruction& found) noexcept {
  constexpr std::array emulated{ZYDIS_MNEMONIC_RDTSC,  ZYDIS_MNEMONIC_RDTSCP, ZYDIS_MNEMONIC_RDPID,
                                ZYDIS_MNEMONIC_RDRAND, ZYDIS_MNEMONIC_RDSEED, ZYDIS_MNEMONIC_CPUID,
                                ZYDIS_MNEMONIC_XGETBV, ZYDIS_MNEMONIC_PAUSE};
  constexpr std::array simple{ZYDIS_MNEMONIC_MOV, ZYDIS_MNEMONIC_MOVSXD, ZYDIS_MNEMONIC_LEA,
                              ZYDIS_MNEMONIC_XOR, ZYDIS_MNEMONIC_CMP,    ZYDIS_MNEMONIC_TEST,
                              ZYDIS_MNEMONIC_ADD, ZYDIS_MNEMONIC_SUB,    ZYDIS_MNEMONIC_INC,
                              ZYDIS_MNEMONIC_DEC};
  if (is_any(found.mnemonic, simple))
    return has_safe_operands(found) ? Instruction::Kind::movable : Instruction::Kind::other;
  if (found.mnemonic == ZYDIS_MNEMONIC_SYSCALL) return Instruction::Kind::system_call;
  if (is_any(found.mnemonic, emulated)) return Instruction::Kind::emulated;
  const unsigned jumps = found.opcode_map == ZYDIS_OPCODE_MAP_DEFAULT ? 0x70 : 0x80;
  const bool is_jump = found.raw.imm[0].is_relative != 0 && (found.opcode & 0xf0U) == jumps;
  return is_jump ? Instruction::Kind::conditional_jump : Instruction::Kind::other;
}

Instruction::Access access_of(const ZydisDecodedInstruction& found) noexcept {
  using enum Instruction::Access;
  constexpr unsigned rsp = 4;
  if (found.mnemonic == ZYDIS_MNEMONIC_CALL) return call;
  const auto& modrm = found.raw.modrm;
  const bool is_hint = found.opcode_map == ZYDIS_OPCODE_MAP_0F &&
                       (found.opcode == 0x0d || (found.opcode & 0xf8U) == 0x18U);
  const bool is_on_stack = modrm.rm == rsp && found.raw.sib.base == rsp && found.raw.rex.B == 0;
  if ((found.attributes & ZYDIS_ATTRIB_HAS_MODRM) == 0 || modrm.mod == 3 || is_hint ||
      is_on_stack || found.mnemonic == ZYDIS_MNEMONIC_LEA || found.mnemonic == ZYDIS_MNEMONIC_JMP) {
    return none;
  }
  bool is_locked = found.mnemonic == ZYDIS_MNEMONIC_XCHG;
  for (std::size_t i = 0; i < found.raw.prefix_count; ++i) {
    const unsigned prefix = found.raw.prefixes[i].value;
    if (prefix == 0x64 || prefix == 0x65) return none;
    is_locked = is_locked || prefix == 0xf0;
  }
  return is_locked ? atomic : plain;
}

std::optional<Decoded> decode(std::span<const std::byte> code, std::size_t at) noexcept {
  constexpr std::array last{ZYDIS_MNEMONIC_JMP, ZYDIS_MNEMONIC_RET, ZYDIS_MNEMONIC_UD2,
                            ZYDIS_MNEMONIC_HLT, ZYDIS_MNEMONIC_INT3};
  static const ZydisDecoder decoder = [] {
    ZydisDecoder made{};
    ZydisDecoderInit(&made, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
    ZydisDecoderEnableMode(&made, ZYDIS_DECODER_MODE_MINIMAL, ZYAN_TRUE);
    return made;
  }();
  ZydisDecodedInstruction found;
  const auto rest = code.subspan(at);
  if (ZydisDecoderDecodeInstruction(&decoder, nullptr, rest.data(), rest.size(), &found) !=
      ZYAN_STATUS_SUCCESS) {
    return std::nullopt;
  }
  Decoded decoded;
  decoded.begin = at;
  decoded.opcode = at + found.raw.prefix_count;
  decoded.end = at + found.length;
  decoded.kind = kind_of(found);
  decoded.access = access_of(found);
  if (found.mnemonic == ZYDIS_MNEMONIC_PAUSE) decoded.opcode = decoded.end - 2;  // f3 90
  decoded.last_opcode = found.opcode;
  decoded.continues = !is_any(found.mnemonic, last);
  decoded.is_call = found.mnemonic == ZYDIS_MNEMONIC_CALL;
  if (found.raw.imm[0].is_relative != 0)
    decoded.target = decoded.end + static_cast<std::size_t>(found.raw.imm[0].value.s);
  if ((found.attributes & ZYDIS_ATTRIB_HAS_MODRM) != 0 && found.raw.modrm.mod == 0 &&
      found.raw.modrm.rm == 5) {
    decoded.mentioned = decoded.end + static_cast<std::size_t>(found.raw.disp.value);
    decoded.displacement = at + found.raw.disp.offset;
  }
  decoded.is_indirect_jump =
      found.mnemonic == ZYDIS_MNEMONIC_JMP && !decoded.target && !decoded.mentioned;
  return decoded;
}

// Where the bytes at `at` lead if they are a call or a jump with a distance of 32 bits.
std::optional<std::size_t> far_target(std::span<const std::byte> code, std::size_t at) noexcept {
  const auto opcode = std::to_integer<unsigned>(code[at]);
  const bool is_conditional =
      (opcode & 0xf0U) == 0x80U && at > 0 && code[at - 1] == std::byte{0x0f};
  std::int32_t distance = 0;
  const std::size_t end = at + 1 + sizeof distance;
  if (((opcode & 0xfeU) != 0xe8U && !is_conditional) || end > code.size()) return std::nullopt;
  std::memcpy(&distance, &code[at + 1], sizeof distance);
  return end + static_cast<std::size_t>(distance);
}

}  // namespace

// Follows the jumps of one function, only as far as the questions need.
class Disassembler::Walk {
 public:
  // Stays before `end`. If the size of the function is known, it ends there.
  Walk(std::span<const std::byte> code, const FunctionRange& function, std::size_t end)
      : code_(code.first(end)),
        begin_(function.begin),
        has_size_(function.size != 0),
        has_hidden_targets_(function.has_landing_pads),
        lengths_(end - begin_),
        next_{begin_} {}

  std::size_t begin() const noexcept { return begin_; }

  // The instruction with this byte, if direct jumps lead to it.
  std::optional<Decoded> reach(std::size_t at) {
    for (std::size_t back = 0; back < longest_instruction && back <= at - begin_; ++back) {
      if (lengths_[at - back - begin_] > back) return decode(code_, at - back);
    }
    while (!next_.empty()) {
      const auto found = follow(next_.extract(next_.begin()).value(), at);
      if (found) return found;
    }
    return std::nullopt;
  }

  // The instruction that was reached and ends here.
  std::optional<Decoded> ending_at(std::size_t end) const {
    for (std::size_t back = 1; back <= longest_instruction && back <= end - begin_; ++back) {
      if (lengths_[end - back - begin_] == back) return decode(code_, end - back);
    }
    return std::nullopt;
  }

  // After `reach` has failed: the same for the cases of a `switch` and for landing pads, which are
  // in the gaps between the instructions that it has reached.
  std::optional<Decoded> in_gap(std::size_t at) const {
    if (!has_size_ || !has_hidden_targets_) return std::nullopt;
    std::size_t from = at;
    while (from > begin_ && lengths_[from - begin_] == 0) --from;
    from += lengths_[from - begin_];
    const auto data = mentioned_.lower_bound(from);
    if (data != mentioned_.end() && *data <= at) return std::nullopt;
    for (auto each = decode(code_, from); each; each = decode(code_, each->end)) {
      if (each->end > at) return leads_to_code(*each) ? each : std::nullopt;
    }
    return std::nullopt;
  }

  std::vector<Instruction> all() && {
    keeps_all_ = true;
    const auto follow_all = [this] {
      while (!next_.empty()) follow(next_.extract(next_.begin()).value(), SIZE_MAX);
    };
    follow_all();
    for (std::size_t at = begin_; has_size_ && has_hidden_targets_ && at < code_.size();) {
      std::size_t end = at;
      while (end < code_.size() && lengths_[end - begin_] == 0) ++end;
      if (end > at && is_all_code(at, end)) {
        for (; at < end; at += std::max<std::size_t>(lengths_[at - begin_], 1))
          follow(at, SIZE_MAX);
        follow_all();
      }
      at = end < code_.size() ? end + lengths_[end - begin_] : end;
    }
    std::ranges::sort(kept_, {}, &Instruction::begin);
    return std::move(kept_);
  }

 private:
  // Whether a gap consists of whole instructions, and no operand points there.
  bool is_all_code(std::size_t from, std::size_t end) const {
    const auto data = mentioned_.lower_bound(from);
    if (data != mentioned_.end() && *data <= end) return false;
    while (from < end) {
      const std::optional<Decoded> each = decode(code_, from);
      if (!each) return false;
      from = each->end;
    }
    return from == end;
  }

  // Decodes from `from` on, up to a jump or to the instruction with the byte `wanted`.
  std::optional<Decoded> follow(std::size_t from, std::size_t wanted) {
    while (from < code_.size() && lengths_[from - begin_] == 0) {
      const std::optional<Decoded> each = decode(code_, from);
      if (!each) break;
      lengths_[from - begin_] = static_cast<std::uint8_t>(each->end - from);
      if (keeps_all_) kept_.push_back(static_cast<const Instruction&>(*each));
      if (each->mentioned) mentioned_.insert(*each->mentioned);
      has_hidden_targets_ = has_hidden_targets_ || each->is_indirect_jump;
      const bool is_inside =
          each->target && *each->target >= begin_ && *each->target < code_.size();
      if (is_inside) next_.insert(*each->target);
      // Such a call gets the address of the data that follows it.
      const bool skips_data = has_size_ && each->is_call && is_inside && *each->target > each->end;
      const bool continues = each->continues && !skips_data;
      if (from <= wanted && wanted < each->end) {
        if (continues) next_.insert(each->end);
        return each;
      }
      if (!continues) break;
      from = each->end;
    }
    return std::nullopt;
  }

  // Whether valid instructions follow, up to a jump, a call or an instruction that was reached.
  bool leads_to_code(const Decoded& first) const {
    for (std::optional<Decoded> each = first; each; each = decode(code_, each->end)) {
      if (!each->continues || each->is_call) return true;
      if (each->end < code_.size() && lengths_[each->end - begin_] != 0) return true;
    }
    return false;
  }

  std::span<const std::byte> code_;
  std::size_t begin_;
  bool has_size_;
  bool has_hidden_targets_;
  std::vector<std::uint8_t> lengths_;  // of the instruction that begins at each byte; 0: none
  std::set<std::size_t> next_;         // targets that may not be decoded yet
  std::set<std::size_t> mentioned_;
  bool keeps_all_ = false;
  std::vector<Instruction> kept_;
};

Disassembler::Disassembler(std::span<const std::byte> code, int file, std::uint64_t offset)
    : code_(code) {
  std::vector<FunctionRange> all = functions_of(file);
  std::ranges::sort(all, {}, &FunctionRange::begin);
  for (FunctionRange each : all) {
    each.begin -= offset;
    if (each.begin >= code.size()) continue;
    each.size = std::min(each.size, code.size() - each.begin);
    // A second name or entry of a function has the rest of it.
    if (!functions_.empty()) {
      const FunctionRange& last = functions_.back();
      if (each.begin - last.begin < last.size) {
        each.size = std::max(each.size, last.begin + last.size - each.begin);
        each.has_landing_pads = each.has_landing_pads || last.has_landing_pads;
      }
      if (each.begin == last.begin) functions_.pop_back();
    }
    functions_.push_back(each);
  }
}

Disassembler::Disassembler(std::span<const std::byte> code) : code_(code), functions_{{0, 0}} {}

Disassembler::~Disassembler() = default;

std::size_t Disassembler::end_of(const FunctionRange& function) const noexcept {
  if (function.size != 0) return function.begin + function.size;
  return &function == &functions_.back() ? code_.size() : std::next(&function)->begin;
}

const FunctionRange* Disassembler::function_at(std::size_t at) const noexcept {
  const auto next = std::ranges::upper_bound(functions_, at, {}, &FunctionRange::begin);
  return next == functions_.begin() || at >= end_of(*std::prev(next)) ? nullptr : &*std::prev(next);
}

std::vector<Instruction> Disassembler::instructions_of(const FunctionRange& function) const {
  return Walk(code_, function, end_of(function)).all();
}

std::optional<Instruction> Disassembler::in_function(std::size_t at) {
  const FunctionRange* const function = function_at(at);
  if (function == nullptr) return std::nullopt;
  if (walk_ == nullptr || walk_->begin() != function->begin)
    walk_ = std::make_unique<Walk>(code_, *function, end_of(*function));
  const std::optional<Decoded> reached = walk_->reach(at);
  return reached ? reached : walk_->in_gap(at);
}

std::optional<Instruction> Disassembler::before(const Instruction& next) const {
  if (auto reached = walk_->ending_at(next.begin)) return reached;
  const auto found = next.begin > walk_->begin() ? walk_->in_gap(next.begin - 1) : std::nullopt;
  return found && found->end == next.begin ? found : std::nullopt;
}

std::vector<Instruction> Disassembler::after_jumps(std::span<const std::size_t> places) {
  constexpr std::size_t soon = 4096;
  std::vector<Instruction> found;
  if (places.empty()) return found;
  std::set<std::size_t> targets;
  for (std::size_t at = 0; at < code_.size(); ++at) {
    const std::optional<std::size_t> target = far_target(code_, at);
    if (!target || *target > places.back()) continue;
    if (*std::ranges::lower_bound(places, *target) - *target > soon) continue;
    if (targets.contains(*target)) continue;
    const std::optional<Instruction> jump = in_function(at);
    const auto decoded = jump ? decode(code_, jump->begin) : std::nullopt;
    if (decoded && decoded->target == target) targets.insert(*target);
  }
  for (const std::size_t target : targets) {
    if (in_function(target)) continue;  // its jumps were already followed
    Walk walk(code_, {target}, std::min(code_.size(), target + 2 * soon));
    for (auto at = std::ranges::lower_bound(places, target);
         at != places.end() && *at - target <= soon; ++at) {
      const std::optional<Decoded> reached = walk.reach(*at);
      if (reached && reached->opcode == *at) found.push_back(*reached);
    }
  }
  return found;
}

}  // namespace piccolo::posix
