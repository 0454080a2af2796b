#include "machine/disassembler.hpp"

#include <Zydis/Decoder.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <iterator>
#include <queue>
#include <set>

#include "machine/shortcuts.hpp"
#include "piccolo/os/disk_cache.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t longest_instruction = 15;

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

// What an instruction is, apart from its place and the values of its displacement and constants.
// Places are offsets in the instruction.
struct Shape {
  struct Field {
    std::uint8_t at = 0;
    std::uint8_t bytes = 0;
  };

  std::uint8_t length = 0;        // 0: the bytes are no instruction
  std::uint8_t header_bytes = 0;  // those before these values; 0 if others follow them
  std::uint8_t opcode = 0;
  std::uint8_t last_opcode = 0;
  Instruction::Kind kind = Instruction::Kind::other;
  Instruction::Access access = Instruction::Access::none;
  bool continues = true;
  bool is_call = false;
  bool is_jump = false;
  bool is_relative_to_rip = false;
  bool is_relative_to_rbp = false;
  Field displacement;
  Field distance;  // of a direct call or jump
};

std::uint8_t header_bytes_of(const ZydisDecodedInstruction& found) noexcept {
  const auto& [first, second] = found.raw.imm;
  const unsigned values = (0U + found.raw.disp.size + first.size + second.size) / 8;
  const std::uint8_t without_displacement = first.size != 0 ? first.offset : found.length;
  const std::uint8_t header =
      found.raw.disp.size != 0 ? found.raw.disp.offset : without_displacement;
  return header + values == found.length ? header : 0;  // 3DNow! has its opcode at the end
}

Shape decode_shape(std::span<const std::byte> code) noexcept {
  constexpr std::array last{ZYDIS_MNEMONIC_JMP, ZYDIS_MNEMONIC_RET, ZYDIS_MNEMONIC_UD2,
                            ZYDIS_MNEMONIC_HLT, ZYDIS_MNEMONIC_INT3};
  static const ZydisDecoder decoder = [] {
    ZydisDecoder made{};
    ZydisDecoderInit(&made, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
    ZydisDecoderEnableMode(&made, ZYDIS_DECODER_MODE_MINIMAL, ZYAN_TRUE);
    return made;
  }();
  ZydisDecodedInstruction found;
  if (ZydisDecoderDecodeInstruction(&decoder, nullptr, code.data(), code.size(), &found) !=
      ZYAN_STATUS_SUCCESS) {
    return {};
  }
  const auto field_of = [](const auto& raw) {
    return Shape::Field{raw.offset, static_cast<std::uint8_t>(raw.size / 8)};
  };
  const bool is_pause = found.mnemonic == ZYDIS_MNEMONIC_PAUSE;  // f3 90
  const auto& modrm = found.raw.modrm;
  return {
      .length = found.length,
      .header_bytes = header_bytes_of(found),
      .opcode = is_pause ? static_cast<std::uint8_t>(found.length - 2) : found.raw.prefix_count,
      .last_opcode = found.opcode,
      .kind = kind_of(found),
      .access = access_of(found),
      .continues = !is_any(found.mnemonic, last),
      .is_call = found.mnemonic == ZYDIS_MNEMONIC_CALL,
      .is_jump = found.mnemonic == ZYDIS_MNEMONIC_JMP,
      .is_relative_to_rip =
          (found.attributes & ZYDIS_ATTRIB_HAS_MODRM) != 0 && modrm.mod == 0 && modrm.rm == 5,
      .is_relative_to_rbp =
          (modrm.mod == 1 || modrm.mod == 2) && modrm.rm == 5 && found.raw.rex.B == 0,
      .displacement = field_of(found.raw.disp),
      .distance = found.raw.imm[0].is_relative != 0 ? field_of(found.raw.imm[0]) : Shape::Field{}};
}

// A trie from the headers of instructions to their shapes. Compilers use a few thousand headers
// again and again, and a lookup is several times faster than Zydis.
class KnownShapes {
 public:
  // The result is valid until the next call.
  const Shape& shape_of(std::span<const std::byte> code) {
    std::uint16_t next = 0;
    for (const std::byte each : code) {
      next = nodes_[next][std::to_integer<std::size_t>(each)];
      if (next == 0) break;
      if (next < first_shape) continue;
      const Shape& known = shapes_[next - first_shape];
      if (known.length > code.size()) break;
      ++shortcuts.known_shapes;
      return known;
    }
    last_ = decode_shape(code);
    if (last_.header_bytes > 0 && has_room()) add(code.first(last_.header_bytes), last_);
    return last_;
  }

 private:
  // For each next byte: 0, the index of a node, or `first_shape` plus that of a shape.
  using Node = std::array<std::uint16_t, 256>;
  static constexpr std::size_t first_shape = 4096;

  bool has_room() const noexcept {
    return os::are_caches_on() && nodes_.size() + longest_instruction <= first_shape &&
           first_shape + shapes_.size() <= UINT16_MAX;
  }

  void add(std::span<const std::byte> header, const Shape& shape) {
    std::size_t node = 0;
    for (const std::byte each : header.first(header.size() - 1)) {
      const auto byte = std::to_integer<std::size_t>(each);
      if (nodes_[node][byte] == 0) {
        nodes_.emplace_back();
        nodes_[node][byte] = static_cast<std::uint16_t>(nodes_.size() - 1);
      }
      node = nodes_[node][byte];
    }
    shapes_.push_back(shape);
    nodes_[node][std::to_integer<std::size_t>(header.back())] =
        static_cast<std::uint16_t>(first_shape + shapes_.size() - 1);
  }

  std::vector<Node> nodes_ = std::vector<Node>(1);
  std::vector<Shape> shapes_;
  Shape last_;  // that Zydis has decoded
};

// As an offset from the end of the instruction. A negative one wraps around.
std::size_t value_of(std::span<const std::byte> instruction, Shape::Field field) noexcept {
  const auto read = [&](auto value) {
    std::memcpy(&value, &instruction[field.at], sizeof value);
    return static_cast<std::size_t>(std::int64_t{value});
  };
  if (field.bytes == sizeof(std::int32_t)) return read(std::int32_t{});
  if (field.bytes == sizeof(std::int8_t)) return read(std::int8_t{});
  return field.bytes == sizeof(std::int16_t) ? read(std::int16_t{}) : 0;
}

const Shape& shape_at(std::span<const std::byte> code, std::size_t at) {
  thread_local KnownShapes known;
  return known.shape_of(code.subspan(at));
}

// Inlined, so that the loops over all instructions compute only the fields that they use.
[[gnu::always_inline]] inline Decoded placed(const Shape& shape, std::span<const std::byte> code,
                                             std::size_t at) noexcept {
  const std::size_t end = at + shape.length;
  const auto place = [&](bool exists, Shape::Field field) {
    return exists ? std::optional(end + value_of(code.subspan(at), field)) : std::nullopt;
  };
  const bool is_direct = shape.distance.bytes != 0;
  const bool is_below_rbp =
      shape.is_relative_to_rbp &&
      static_cast<std::int64_t>(value_of(code.subspan(at), shape.displacement)) < 0;
  return {{at, at + shape.opcode, end, shape.kind, shape.access, shape.last_opcode,
           place(is_direct, shape.distance), place(shape.is_relative_to_rip, shape.displacement),
           shape.is_relative_to_rip ? at + shape.displacement.at : 0, is_below_rbp},
          shape.continues,
          shape.is_call,
          shape.is_jump && !is_direct && !shape.is_relative_to_rip};
}

}  // namespace

std::optional<Decoded> decode(std::span<const std::byte> code, std::size_t at) {
  const Shape& shape = shape_at(code, at);
  if (shape.length == 0) return std::nullopt;
  return placed(shape, code, at);
}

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

// Follows the jumps of one function, only as far as the questions need.
class Disassembler::Walk {
 public:
  // Stays before `end`. If the size of the function is known, it ends there.
  Walk(std::span<const std::byte> code, const FunctionRange& function, std::size_t end)
      : code_(code.first(end)),
        begin_(function.begin),
        has_size_(function.size != 0),
        is_all_code_(function.is_unlisted),
        has_hidden_targets_(function.has_landing_pads),
        lengths_(end - begin_) {
    next_.push(begin_);
  }

  std::size_t begin() const noexcept { return begin_; }

  // The instruction with this byte, if direct jumps lead to it.
  std::optional<Decoded> reach(std::size_t at) {
    for (std::size_t back = 0; back < longest_instruction && back <= at - begin_; ++back) {
      if (lengths_[at - back - begin_] > back) return decode(code_, at - back);
    }
    while (!next_.empty()) {
      const auto found = follow(take_next(), at);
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
    const auto follow_all = [this] {
      while (!next_.empty()) follow(take_next(), SIZE_MAX);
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
    // Decoding them again costs less than keeping and sorting them.
    std::vector<Instruction> found;
    found.reserve(reached_);
    for (std::size_t at = begin_; at < code_.size(); ++at) {
      if (lengths_[at - begin_] == 0) continue;
      const Decoded each = placed(shape_at(code_, at), code_, at);
      found.push_back(static_cast<const Instruction&>(each));
    }
    return found;
  }

 private:
  std::size_t take_next() {
    const std::size_t first = next_.top();
    next_.pop();
    return first;
  }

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
      const Shape& shape = shape_at(code_, from);
      if (shape.length == 0) break;
      const Decoded each = placed(shape, code_, from);
      lengths_[from - begin_] = shape.length;
      ++reached_;
      if (each.mentioned && *each.mentioned >= begin_ && *each.mentioned <= code_.size())
        mentioned_.insert(*each.mentioned);
      has_hidden_targets_ = has_hidden_targets_ || each.is_indirect_jump;
      const bool is_inside = each.target && *each.target >= begin_ && *each.target < code_.size();
      if (is_inside && !is_all_code_ && lengths_[*each.target - begin_] == 0)
        next_.push(*each.target);
      // Such a call gets the address of the data that follows it.
      const bool skips_data = has_size_ && each.is_call && is_inside && *each.target > each.end;
      const bool continues = is_all_code_ || (each.continues && !skips_data);
      if (from <= wanted && wanted < each.end) {
        if (continues) next_.push(each.end);
        return decode(code_, from);
      }
      if (!continues) break;
      from = each.end;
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
  bool is_all_code_;
  bool has_hidden_targets_;
  std::vector<std::uint8_t> lengths_;  // of the instruction that begins at each byte; 0: none
  std::size_t reached_ = 0;            // how many instructions that has
  // Targets that may not be decoded yet, the lowest first.
  std::priority_queue<std::size_t, std::vector<std::size_t>, std::greater<>> next_;
  std::set<std::size_t> mentioned_;  // by its instructions, within the function
};

Disassembler::Disassembler(std::span<const std::byte> code, int file, std::uint64_t offset)
    : code_(code) {
  auto [all, unknown_percent] = functions_of(file);
  unknown_percent_ = unknown_percent;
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
        each.is_unlisted = last.is_unlisted;
      }
      if (each.begin == last.begin) {
        each.origin = std::max(each.origin, last.origin);
        functions_.pop_back();
      }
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
