#include "machine/counting_loop.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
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

// Follows the counters through the instructions, as in a taint analysis.
class Taint {
 public:
  std::set<Location> locations;
  std::size_t width = 0;  // of all counters, in bytes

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
    const std::optional<bool> uses_counter = reads_counter(next, cpu);
    const ZydisAccessedFlags flags =
        decoded.cpu_flags != nullptr ? *decoded.cpu_flags : ZydisAccessedFlags{};
    if (!uses_counter || (flags.tested & flags_) != 0) return false;
    if (*uses_counter && !uses_stack && std::ranges::count(linear, decoded.mnemonic) == 0)
      return false;
    const std::uint32_t written = flags.modified | flags.set_0 | flags.set_1 | flags.undefined;
    flags_ = *uses_counter ? flags_ | written : flags_ & ~written;
    for (const ZydisDecodedOperand& each : next.operands()) {
      const std::optional<Location> location = location_of(each, next, cpu);
      if (!location || (each.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) == 0) continue;
      const std::size_t size = each.size / 8U;
      if (*uses_counter && uses_stack) {
        if (location != number_of(ZYDIS_REGISTER_RSP)) locations.insert(*location);
      } else if (*uses_counter) {
        if (size > widest_counter || (width != 0 && width != size)) return false;
        width = size;
        locations.insert(*location);
      } else if (each.actions == ZYDIS_OPERAND_ACTION_WRITE &&
                 size >= (is_register(*location) ? 4 : std::max<std::size_t>(width, 4))) {
        // A write to the lower half of a register clears the upper one.
        locations.erase(*location);
      }
    }
    return true;
  }

 private:
  static std::optional<Location> location_of(const ZydisDecodedOperand& operand,
                                             const NextInstruction& next, const CpuState& cpu) {
    if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) return number_of(operand.reg.value);
    if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY || operand.mem.type == ZYDIS_MEMOP_TYPE_AGEN)
      return std::nullopt;
    return next.access_of(operand, cpu).address;
  }

  bool has(ZydisRegister name) const {
    const std::optional<std::size_t> number = number_of(name);
    return number && locations.contains(*number);
  }

  // Empty if an address depends on a counter, or an operand covers only a part of one.
  std::optional<bool> reads_counter(const NextInstruction& next, const CpuState& cpu) const {
    bool reads = false;
    for (const ZydisDecodedOperand& each : next.operands()) {
      const bool is_read = (each.actions & ZYDIS_OPERAND_ACTION_MASK_READ) != 0;
      if (each.type == ZYDIS_OPERAND_TYPE_REGISTER) reads |= is_read && has(each.reg.value);
      if (each.type != ZYDIS_OPERAND_TYPE_MEMORY) continue;
      const bool has_in_address = has(each.mem.base) || has(each.mem.index);
      if (each.mem.type == ZYDIS_MEMOP_TYPE_AGEN) {
        reads |= has_in_address;
        continue;
      }
      const MemoryAccess access = next.access_of(each, cpu);
      const auto found = locations.upper_bound(access.address - std::max<std::size_t>(width, 1));
      const bool overlaps = found != locations.end() && *found < access.address + access.size;
      if (has_in_address || (overlaps && *found != access.address)) return std::nullopt;
      reads |= is_read && overlaps;
    }
    return reads;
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
      if (value != first.at(location)) taint.locations.insert(location);
    }
    const std::set<Location> counters = taint.locations;
    const State steps = difference(last, first, UINT64_MAX);
    const auto vectors = std::pair(cpu_.vectors, cpu_.wide);
    for (int proof = 0; proof < 2; ++proof) {
      if (!iterate(&taint) || taint.locations != counters || taint.width == 0) return result_;
      const std::uint64_t mask = UINT64_MAX >> (64 - 8 * taint.width);
      const State before = std::exchange(last, state());
      if (last.size() != first.size() || vectors != std::pair(cpu_.vectors, cpu_.wide) ||
          difference(last, before, mask) != difference(steps, {}, mask)) {
        return result_;
      }
    }
    skip_to_round_count(counters, steps, taint.width);
    if (!iterate(nullptr)) return result_;  // for the flags
    for (const auto& [address, size] : sizes_) {
      if (!counters.contains(address)) result_.watched.push_back({address, size});
    }
    result_.stop.reason = CpuStop::Reason::spins;
    return result_;
  }

 private:
  using State = std::map<Location, std::uint64_t>;

  static State difference(State later, const State& earlier, std::uint64_t mask) {
    for (auto& [location, value] : later)
      value = (value - (earlier.contains(location) ? earlier.at(location) : 0)) & mask;
    return later;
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
  void skip_to_round_count(const std::set<Location>& counters, const State& steps,
                           std::size_t width) {
    const unsigned bits = 8 * static_cast<unsigned>(width);
    const std::uint64_t mask = UINT64_MAX >> (64 - bits);
    const std::uint64_t period_mask = bits == 64 ? (std::uint64_t{1} << 40U) - 1 : mask;
    const std::uint64_t round = bits == 64 ? 0 : std::uint64_t{1} << (bits - 2);
    const State now = state();
    const Location first = *counters.begin();
    const bool falls = (steps.at(first) & mask) > mask / 2;
    const std::uint64_t step = (falls ? -steps.at(first) : steps.at(first)) & mask;
    const std::uint64_t left = ((falls ? now.at(first) : -now.at(first)) + round) & period_mask;
    const std::uint64_t iterations = (left + step - 1) / std::max<std::uint64_t>(step, 1);
    for (const Location each : counters) {
      const std::uint64_t value = (now.at(each) + iterations * steps.at(each)) & mask;
      if (!is_register(each)) {
        static_cast<void>(copy_to_program(each, std::as_bytes(std::span(&value, 1)).first(width)));
      } else {
        cpu_.*general_registers[each] = (now.at(each) & ~mask) | value;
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
