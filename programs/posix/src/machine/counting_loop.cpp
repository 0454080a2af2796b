#include "machine/counting_loop.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

// The number of a general register, or an address.
using Location = std::uint64_t;

constexpr std::size_t widest_counter = sizeof(std::uint64_t);  // in bytes

bool is_register(Location location) noexcept { return location < general_registers.size(); }

// The width of each counter in bytes. A build with `--coverage` adds counters of 8 bytes to a loop,
// whatever the width of the program's own.
using Counters = std::map<Location, std::size_t>;

std::uint64_t mask_of_width(std::size_t bytes) noexcept { return UINT64_MAX >> (64 - 8 * bytes); }

// Follows the counters through the instructions, as in a taint analysis.
class Taint {
 public:
  Counters counters;  // a width is 0 until an instruction has shown it

  // False if a counter decides something, or changes other than linearly.
  bool follow(const NextInstruction& next, const CpuState& cpu) {
    constexpr std::array linear{ZYDIS_MNEMONIC_MOV, ZYDIS_MNEMONIC_ADD, ZYDIS_MNEMONIC_SUB,
                                ZYDIS_MNEMONIC_INC, ZYDIS_MNEMONIC_DEC, ZYDIS_MNEMONIC_LEA,
                                ZYDIS_MNEMONIC_XADD};
    const ZydisDecodedInstruction& decoded = next.decoded();
    if (decoded.mnemonic == ZYDIS_MNEMONIC_NOP) return true;
    // Functions save registers on the stack, always with 8 bytes, whatever the width of a counter.
    const bool uses_stack =
        decoded.mnemonic == ZYDIS_MNEMONIC_PUSH || decoded.mnemonic == ZYDIS_MNEMONIC_POP;
    const std::optional<Source> source = source_of(next, cpu);
    const ZydisAccessedFlags flags =
        decoded.cpu_flags != nullptr ? *decoded.cpu_flags : ZydisAccessedFlags{};
    if (!source || (flags.tested & flags_) != 0) return false;
    const auto [uses_counter, width] = *source;
    if (uses_counter && !uses_stack && std::ranges::count(linear, decoded.mnemonic) == 0)
      return false;
    const std::uint32_t written = flags.modified | flags.set_0 | flags.set_1 | flags.undefined;
    flags_ = uses_counter ? flags_ | written : flags_ & ~written;
    for (const ZydisDecodedOperand& each : next.operands()) {
      const std::optional<Location> location = location_of(each, next, cpu);
      if (!location || (each.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) == 0) continue;
      const std::size_t size = each.size / 8U;
      if (uses_counter && uses_stack) {
        if (location != number_of(ZYDIS_REGISTER_RSP)) counters[*location] = width;
      } else if (uses_counter) {
        if (size > widest_counter || (width != 0 && width != size)) return false;
        counters[*location] = size;
      } else if (each.actions == ZYDIS_OPERAND_ACTION_WRITE &&
                 size >=
                     (is_register(*location) ? 4 : std::max<std::size_t>(width_at(*location), 4))) {
        // A write to the lower half of a register clears the upper one.
        counters.erase(*location);
      }
    }
    return true;
  }

 private:
  // The counters that an instruction reads.
  struct Source {
    bool has_counter = false;
    std::size_t width = 0;
  };

  static std::optional<Location> location_of(const ZydisDecodedOperand& operand,
                                             const NextInstruction& next, const CpuState& cpu) {
    if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) return number_of(operand.reg.value);
    if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY || operand.mem.type == ZYDIS_MEMOP_TYPE_AGEN)
      return std::nullopt;
    return next.access_of(operand, cpu).address;
  }

  std::size_t width_at(Location location) const {
    const auto found = counters.find(location);
    return found != counters.end() ? found->second : 0;
  }

  // Empty if an address depends on a counter, if an operand covers only a part of one, or if the
  // instruction reads counters of different widths.
  std::optional<Source> source_of(const NextInstruction& next, const CpuState& cpu) const {
    Source source;
    bool has_one_width = true;
    const auto read = [&](std::optional<Location> location) {
      if (!location || !counters.contains(*location)) return false;
      const std::size_t width = width_at(*location);
      has_one_width &= width == 0 || source.width == 0 || width == source.width;
      source = {true, std::max(width, source.width)};
      return true;
    };
    for (const ZydisDecodedOperand& each : next.operands()) {
      const bool is_read = (each.actions & ZYDIS_OPERAND_ACTION_MASK_READ) != 0;
      if (each.type == ZYDIS_OPERAND_TYPE_REGISTER && is_read) read(number_of(each.reg.value));
      if (each.type != ZYDIS_OPERAND_TYPE_MEMORY) continue;
      const bool has_in_base = read(number_of(each.mem.base));
      const bool has_in_index = read(number_of(each.mem.index));
      if (each.mem.type == ZYDIS_MEMOP_TYPE_AGEN) continue;
      const MemoryAccess access = next.access_of(each, cpu);
      if (has_in_base || has_in_index || covers_part(access)) return std::nullopt;
      if (is_read) read(access.address);
    }
    return has_one_width ? std::optional(source) : std::nullopt;
  }

  // Whether the first counter that it overlaps begins elsewhere.
  bool covers_part(const MemoryAccess& access) const {
    for (auto each = counters.upper_bound(access.address - widest_counter);
         each != counters.end() && each->first < access.address + access.size; ++each) {
      if (each->first + std::max<std::size_t>(each->second, 1) > access.address)
        return each->first != access.address;
    }
    return false;
  }

  std::uint32_t flags_ = 0;
};

class LoopFollower {
 public:
  LoopFollower(CpuState& cpu, std::size_t length) noexcept : cpu_(cpu), length_(length) {}

  // The first iteration finds the memory of the loop, and the second one its counters. The other
  // two prove that they are counters.
  CountingLoop follow(std::size_t steps_to_start) {
    if (!run(steps_to_start, nullptr)) return result_;
    start_ = cpu_.rip;
    if (!iterate(nullptr)) return result_;
    const State first = state();
    if (!iterate(nullptr)) return result_;
    State last = state();
    if (last.size() != first.size()) return result_;
    Taint taint;
    for (const auto& [location, value] : last) {
      if (value != first.at(location)) taint.counters.emplace(location, 0);
    }
    const Counters changed = taint.counters;
    const State steps = difference(last, first, {});
    const auto vectors = std::pair(cpu_.vectors, cpu_.wide);
    for (int proof = 0; proof < 2; ++proof) {
      if (!iterate(&taint) ||
          !std::ranges::equal(taint.counters | std::views::keys, changed | std::views::keys))
        return result_;
      const State before = std::exchange(last, state());
      if (last.size() != first.size() || vectors != std::pair(cpu_.vectors, cpu_.wide) ||
          difference(last, before, taint.counters) != difference(steps, {}, taint.counters)) {
        return result_;
      }
    }
    const Counters& counters = taint.counters;
    if (!can_skip(counters)) return result_;
    skip_to_round_count(counters, steps);
    if (!iterate(nullptr)) return result_;  // for the flags
    for (const auto& [address, size] : sizes_) {
      if (!counters.contains(address)) result_.watched.push_back({address, size});
    }
    result_.stop.reason = CpuStop::Reason::spins;
    return result_;
  }

 private:
  using State = std::map<Location, std::uint64_t>;

  // Counters wrap at their widths.
  static State difference(State later, const State& earlier, const Counters& counters) {
    for (auto& [location, value] : later)
      value -= earlier.contains(location) ? earlier.at(location) : 0;
    for (const auto& [location, width] : counters) {
      if (width != 0 && later.contains(location)) later.at(location) &= mask_of_width(width);
    }
    return later;
  }

  // The narrowest counter decides how far to skip. If it can have wrapped before the search, a
  // wider one would show how often.
  static bool can_skip(const Counters& counters) {
    if (counters.empty()) return false;
    const auto [narrowest, widest] = std::ranges::minmax(counters | std::views::values);
    return narrowest != 0 && (narrowest == widest || narrowest >= 4);
  }

  bool run(std::size_t steps, Taint* taint) {
    for (; steps > 0; --steps) {
      const std::optional<NextInstruction> next = NextInstruction::of(cpu_);
      const auto accesses = next ? next->accesses(cpu_) : std::nullopt;
      if (!accesses || (taint != nullptr && !taint->follow(*next, cpu_))) return false;
      for (const MemoryAccess& each : *accesses) {
        if (is_register(each.address)) return false;
        for (std::size_t offset = 0; offset < each.size; offset += widest_counter) {
          std::size_t& size = sizes_[each.address + offset];
          size = std::max(size, std::min(each.size - offset, widest_counter));
        }
      }
      if (const CpuStop stop = run_one_instruction(cpu_); stop.reason != CpuStop::Reason::stepped) {
        result_.stop = stop;
        return false;
      }
    }
    return true;
  }

  bool iterate(Taint* taint) { return run(length_, taint) && cpu_.rip == start_; }

  State state() const {
    State values;
    for (std::size_t i = 0; i < general_registers.size(); ++i)
      values[i] = cpu_.*general_registers[i];
    for (const auto& [address, size] : sizes_) {
      const auto bytes = std::as_writable_bytes(std::span(&values[address], 1));
      static_cast<void>(copy_from_program(bytes.first(size), address));
    }
    return values;
  }

  // No machine counts that far before the search finds the loop. A narrow counter stays positive.
  void skip_to_round_count(const Counters& counters, const State& steps) {
    const auto [first, narrowest] =
        *std::ranges::min_element(counters, {}, &Counters::value_type::second);
    const unsigned bits = 8 * static_cast<unsigned>(narrowest);
    const std::uint64_t mask = mask_of_width(narrowest);
    const std::uint64_t period_mask = bits == 64 ? (std::uint64_t{1} << 40U) - 1 : mask;
    const std::uint64_t round = bits == 64 ? 0 : std::uint64_t{1} << (bits - 2);
    const State now = state();
    const bool falls = (steps.at(first) & mask) > mask / 2;
    const std::uint64_t step = (falls ? -steps.at(first) : steps.at(first)) & mask;
    const std::uint64_t left = ((falls ? now.at(first) : -now.at(first)) + round) & period_mask;
    const std::uint64_t iterations = (left + step - 1) / std::max<std::uint64_t>(step, 1);
    for (const auto& [each, width] : counters) {
      const std::uint64_t value =
          (now.at(each) + iterations * steps.at(each)) & mask_of_width(width);
      if (!is_register(each)) {
        static_cast<void>(copy_to_program(each, std::as_bytes(std::span(&value, 1)).first(width)));
      } else {
        cpu_.*general_registers[each] = (now.at(each) & ~mask_of_width(width)) | value;
      }
    }
  }

  CpuState& cpu_;
  const std::size_t length_;
  std::uint64_t start_ = 0;
  std::map<std::uint64_t, std::size_t> sizes_;  // of the memory that it has accessed, by address
  CountingLoop result_;
};

}  // namespace

// Iterations begin at the lowest instruction that they execute only once.
CountingLoop follow_counting_loop(CpuState& cpu, const std::vector<std::uint64_t>& path) {
  const std::multiset<std::uint64_t> sorted(path.begin(), path.end());
  const auto start =
      std::ranges::find_if(sorted, [&](std::uint64_t each) { return sorted.count(each) == 1; });
  const auto steps = static_cast<std::size_t>(std::ranges::find(path, *start) - path.begin());
  return LoopFollower(cpu, path.size()).follow(steps);
}

}  // namespace piccolo::posix
