#include "machine/unlisted_code.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <utility>

#include "machine/disassembler.hpp"
#include "piccolo/core/assert.hpp"

namespace piccolo::posix {
namespace {

// Port I/O, far returns, interrupts, segment registers, `enter`, `xlat` and absolute addresses.
// Together with invalid ones, a fifth of all random instructions.
constexpr auto unusual_opcodes = [] {
  std::array<bool, 256> table{};
  for (const unsigned opcode :
       {0x6cU, 0x6dU, 0x6eU, 0x6fU, 0x8cU, 0x8eU, 0xa0U, 0xa1U, 0xa2U, 0xa3U,
        0xc8U, 0xcaU, 0xcbU, 0xcdU, 0xcfU, 0xd7U, 0xe0U, 0xe1U, 0xe4U, 0xe5U,
        0xe6U, 0xe7U, 0xecU, 0xedU, 0xeeU, 0xefU, 0xf1U, 0xfaU, 0xfbU})
    table.at(opcode) = true;
  return table;
}();

// As the masks for vector instructions do.
bool repeats_two_bytes(std::span<const std::byte> bytes) noexcept {
  constexpr std::size_t vector_bytes = 16;
  return bytes.size() >= vector_bytes &&
         std::memcmp(bytes.data(), &bytes[2], vector_bytes - 2) == 0;
}

bool is_load(const Decoded& each) noexcept {
  return each.mentioned && each.access != Instruction::Access::none;
}

class CodeSearch {
 public:
  explicit CodeSearch(const CodeLayout& layout) : layout_(layout) {
    std::size_t bytes = 0;
    for (const CodeSpan& gap : layout.gaps) {
      PICCOLO_ASSERT(gap.begin < gap.end && gap.end <= layout.file.size(), "a gap is in its file");
      first_marks_.push_back(std::exchange(bytes, bytes + gap.end - gap.begin));
    }
    marks_.resize(bytes);
  }

  UnlistedCode run() && {
    follow_startup();
    const std::size_t startup_bytes = decoded_bytes_;
    follow(layout_.entries);
    // Each round can link further gaps. The limit bounds the time for a chain of them.
    constexpr int rounds_max = 4;
    for (int round = 0; round < rounds_max; ++round) {
      const std::size_t before = decoded_bytes_;
      has_unlinked_code_ = false;
      for (const CodeSpan& gap : layout_.gaps) fill(gap, round == 0);
      const bool looks_for_callers = round == 0 && has_unlinked_code_;
      if (looks_for_callers) mark_called_places();
      // Where the tables list all other code, a pointer more likely leads to a template of code.
      if (has_unlinked_code_ && decoded_bytes_ > startup_bytes) mark_pointers();
      if (decoded_bytes_ == before && !looks_for_callers) break;
    }
    return result();
  }

 private:
  enum Mark : std::uint8_t {
    decoded = 1,
    first_byte = 2,  // of an instruction
    called = 4,
    referenced = 8,  // something has its address
    left_out = 16,
    loaded = 32,  // an instruction reads it, so it is data
    tried = 64,   // a block has reached it
  };

  // Consecutive instructions, with padding between functions.
  struct Stretch {
    std::size_t end = 0;     // of the gap, or where no usual instruction is
    bool is_closed = false;  // its last instruction need not be followed by another
    bool is_linked = false;  // with other code
    std::size_t calls = 0;   // direct ones
    CodeSpan inner = {};     // whole blocks that are far from both of its ends
  };

  static bool is_decoded(std::uint8_t marks) noexcept { return (marks & decoded) != 0; }

  // From this place to the end of its gap; empty outside of the gaps.
  std::span<std::uint8_t> marks_from(std::size_t at) {
    const auto gap = std::ranges::upper_bound(layout_.gaps, at, {}, &CodeSpan::end);
    if (gap == layout_.gaps.end() || at < gap->begin) return {};
    const std::size_t first = first_marks_[static_cast<std::size_t>(gap - layout_.gaps.begin())];
    return std::span(marks_).subspan(first + at - gap->begin, gap->end - at);
  }

  bool has(std::size_t at, Mark wanted) {
    const auto marks = marks_from(at);
    return !marks.empty() && (marks[0] & wanted) != 0;
  }

  void mark(std::size_t at, Mark added) {
    if (const auto marks = marks_from(at); !marks.empty()) marks[0] |= added;
  }

  std::optional<Decoded> usual_instruction(std::size_t at, std::size_t end) const {
    constexpr std::size_t data_distance_max = std::size_t{512} << 20U;
    const std::span<const std::byte> file = layout_.file;
    std::optional<Decoded> each = decode(file.first(end), at);
    if (!each || unusual_opcodes.at(std::to_integer<std::size_t>(file[each->opcode]))) return {};
    if (file[at] == std::byte{0} && file[at + 1] == std::byte{0}) return {};
    if (each->access != Instruction::Access::none && repeats_two_bytes(file.subspan(at))) return {};
    const std::size_t target = each->target.value_or(at);
    const bool is_undefined = target + layout_.address_bias == 0;  // a weak function
    if (!is_undefined && (target < layout_.executable.begin || target >= layout_.executable.end))
      return {};
    if (each->mentioned.value_or(at) - at + data_distance_max > 2 * data_distance_max) return {};
    return each;
  }

  void accept(const Decoded& each) {
    const auto marks = marks_from(each.begin).first(each.end - each.begin);
    for (std::uint8_t& byte : marks) byte |= decoded;
    marks[0] |= first_byte;
    decoded_bytes_ += marks.size();
    has_emulated_ |= each.kind == Instruction::Kind::emulated;
    if (each.target) pending_.push_back(*each.target);
    if (each.target && each.is_call) mark(*each.target, called);
    if (each.mentioned) mark(*each.mentioned, is_load(each) ? loaded : referenced);
    // Without -pie, the address of a function is a constant.
    if (std::uint32_t constant = 0;
        marks.size() > sizeof constant && !each.target && !each.mentioned) {
      std::memcpy(&constant, &layout_.file[each.end - sizeof constant], sizeof constant);
      if (layout_.address_bias != 0) mark(constant - layout_.address_bias, referenced);
    }
  }

  // Up to a jump or a call. A call may never return, so a bad block after it is dropped alone.
  void follow_block(std::size_t begin) {
    const auto marks = marks_from(begin);
    block_.clear();
    for (std::size_t at = 0; at < marks.size() && !is_decoded(marks[at]);) {
      if ((marks[at] & (tried | loaded)) != 0) return;
      marks[at] |= tried;
      const std::optional<Decoded> each = usual_instruction(begin + at, begin + marks.size());
      if (!each || std::ranges::any_of(marks.subspan(at, each->end - each->begin), is_decoded))
        return;
      block_.push_back(*each);
      if (each->is_call && !skips_data(*each)) pending_.push_back(each->end);
      if (each->is_call || !each->continues) break;
      at = each->end - begin;
    }
    for (const Decoded& each : block_) accept(each);
  }

  // A call of a `pop` gets the address of the data that follows the call.
  bool skips_data(const Decoded& call) const noexcept {
    const std::size_t target = call.target.value_or(SIZE_MAX);
    return target < layout_.file.size() &&
           (layout_.file[target] & std::byte{0xf8}) == std::byte{0x58};
  }

  void follow(std::span<const std::size_t> entries = {}) {
    for (const std::size_t each : entries) {
      mark(each, called);
      pending_.push_back(each);
    }
    while (!pending_.empty()) {
      const std::size_t next = pending_.back();
      pending_.pop_back();
      follow_block(next);
    }
  }

  // Compilers add four small functions without unwind tables to each program. They run before
  // and after all threads, and would only use up preemptions.
  void follow_startup() {
    constexpr std::size_t startup_bytes_max = 320;
    follow(layout_.startup);
    if (decoded_bytes_ > startup_bytes_max || has_emulated_) return;
    for (std::uint8_t& each : marks_) {
      if ((each & decoded) != 0) each |= left_out;
    }
  }

  bool is_link(const Decoded& each, CodeSpan gap) {
    const auto is_outside = [gap](std::size_t at) { return at < gap.begin || at >= gap.end; };
    if (has(each.begin, referenced) || is_outside(each.mentioned.value_or(gap.begin))) return true;
    const bool is_far = each.end - each.begin > sizeof(std::int32_t);
    return each.target && is_outside(*each.target) && (is_far || has(*each.target, first_byte));
  }

  std::size_t after(const Decoded& each, std::size_t end) const {
    return each.continues ? each.end : skip_padding(layout_.file, each.end, end);
  }

  Stretch stretch_in(CodeSpan gap) {
    // Within so many instructions, a wrong start finds the true ones, and data shows a bad one.
    constexpr std::size_t margin = 48;
    std::array<std::size_t, margin> block_ends{};  // after the latest instructions; 0: none
    Stretch stretch{gap.begin};
    for (std::size_t count = 0; stretch.end < gap.end; ++count) {
      const std::optional<Decoded> each = usual_instruction(stretch.end, gap.end);
      if (!each || has(each->begin, loaded) || (each->is_call && skips_data(*each))) break;
      if (is_load(*each) && *each->mentioned >= gap.begin && *each->mentioned < gap.end) {
        // It reads a constant among the code, which must not be in the stretch.
        if (*each->mentioned < stretch.inner.end) stretch.inner = {};
        break;
      }
      stretch.is_linked = stretch.is_linked || is_link(*each, gap);
      stretch.calls += each->is_call && each->target ? 1U : 0U;
      const bool is_last_call =
          each->is_call && skip_padding(layout_.file, each->end, gap.end) == gap.end;
      stretch.is_closed = !each->continues || is_last_call;
      stretch.end = is_last_call ? gap.end : after(*each, gap.end);
      const std::size_t block_end = each->continues ? 0 : stretch.end;
      if (count >= margin && stretch.inner.begin == 0) stretch.inner.begin = block_end;
      stretch.inner.end =
          std::max(stretch.inner.end, std::exchange(block_ends.at(count % margin), block_end));
    }
    return stretch;
  }

  void accept_all(CodeSpan code) {
    for (auto each = usual_instruction(code.begin, code.end); each;
         each = usual_instruction(after(*each, code.end), code.end))
      accept(*each);
  }

  // No byte of it is decoded.
  void fill_unknown(CodeSpan gap, bool looks_for_stretches) {
    gap.begin = skip_padding(layout_.file, gap.begin, gap.end);
    if (gap.begin == gap.end) return;
    Stretch stretch = stretch_in(gap);
    const bool falls_through = has(gap.end, first_byte) && !has(gap.end, called);
    if (stretch.end == gap.end && (stretch.is_closed || falls_through)) {
      has_unlinked_code_ |= !stretch.is_linked;
      if (stretch.is_linked) accept_all(gap);
      return;
    }
    for (; looks_for_stretches && stretch.end <= gap.end;
         stretch = stretch_in({stretch.end + 1, gap.end})) {
      const auto [begin, end] = stretch.inner;
      if (stretch.calls > 1 && begin != 0 && begin < end) accept_all(stretch.inner);
    }
  }

  void fill(CodeSpan gap, bool looks_for_stretches) {
    const auto marks = marks_from(gap.begin);
    for (std::size_t at = 0; at < marks.size(); ++at) {
      const std::size_t begin = at;
      while (at < marks.size() && (marks[at] & decoded) == 0) ++at;
      if (at == begin) continue;
      fill_unknown({gap.begin + begin, gap.begin + at}, looks_for_stretches);
      follow();
    }
  }

  // Only in gaps that have other code: a compiler omits the tables of a whole source file.
  void mark_pointers() {
    std::vector<CodeSpan> with_code = layout_.gaps;
    std::erase_if(with_code, [this](const CodeSpan& gap) {
      return std::ranges::none_of(marks_from(gap.begin), is_decoded);
    });
    for (const std::size_t each : layout_.pointers) {
      const auto gap = std::ranges::upper_bound(with_code, each, {}, &CodeSpan::end);
      if (gap != with_code.end() && each >= gap->begin) mark(each, referenced);
    }
  }

  // Listed functions are not decoded here. But other bytes hardly ever look like a call that leads
  // exactly to an instruction in a gap.
  void mark_called_places() {
    const std::span<const std::byte> code = layout_.file.first(layout_.executable.end);
    for (std::size_t at = layout_.executable.begin; at < code.size(); ++at) {
      if ((code[at] & std::byte{0xfe}) != std::byte{0xe8}) continue;
      if (const auto target = far_target(code, at)) mark(*target, referenced);
    }
  }

  UnlistedCode result() {
    UnlistedCode code;
    for (const CodeSpan& gap : layout_.gaps) {
      const auto marks = marks_from(gap.begin);
      const auto state = [marks](std::size_t at) { return marks[at] & (decoded | left_out); };
      const auto begins_function = [marks](std::size_t at) {
        return (marks[at] & first_byte) != 0 && (marks[at] & called) != 0;
      };
      for (std::size_t at = 0; at < marks.size();) {
        const std::size_t first = at++;
        while (at < marks.size() && state(at) == state(first) && !begins_function(at)) ++at;
        const CodeSpan span{gap.begin + first, gap.begin + at};
        if (state(first) == decoded) code.found.push_back(span);
        if (state(first) == 0)
          code.unknown_bytes += span.end - skip_padding(layout_.file, span.begin, span.end);
      }
    }
    return code;
  }

  const CodeLayout& layout_;
  std::vector<std::uint8_t> marks_;       // one for each byte of the gaps
  std::vector<std::size_t> first_marks_;  // for each gap, an index of `marks_`
  std::vector<std::size_t> pending_;      // targets that may not be decoded yet
  std::vector<Decoded> block_;
  std::size_t decoded_bytes_ = 0;
  bool has_emulated_ = false;
  bool has_unlinked_code_ = false;
};

}  // namespace

std::size_t skip_padding(std::span<const std::byte> file, std::size_t begin, std::size_t end) {
  constexpr std::size_t alignment = 16;
  while (begin < end) {
    const auto byte = std::to_integer<unsigned>(file[begin]);
    // `add` also begins with a zero, so zeros only count if they reach an aligned place.
    const auto rest = file.first(std::min(end, (begin / alignment + 1) * alignment)).subspan(begin);
    if (byte == 0xcc || byte == 0x90) {
      ++begin;
    } else if (std::ranges::all_of(rest, [](std::byte each) { return each == std::byte{0}; })) {
      begin += rest.size();
    } else {
      const std::optional<Decoded> each = decode(file.first(end), begin);
      if (!each) break;
      const bool is_long_nop = file[each->opcode] == std::byte{0x0f} && each->last_opcode == 0x1f;
      if (!is_long_nop && (byte != 0x66 || file[each->opcode] != std::byte{0x90})) break;
      begin = each->end;
    }
  }
  return begin;
}

UnlistedCode find_unlisted_code(const CodeLayout& layout) { return CodeSearch(layout).run(); }

}  // namespace piccolo::posix
