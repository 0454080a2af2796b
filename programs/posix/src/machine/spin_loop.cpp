#include "machine/spin_loop.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "machine/counting_loop.hpp"
#include "machine/guard.hpp"
#include "machine/next_instruction.hpp"
#include "machine/patch.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::posix {
namespace {

// All that the instructions of a cycle can change.
auto register_state(const CpuState& cpu) noexcept {
  std::array<std::uint64_t, general_registers.size()> general{};
  for (std::size_t i = 0; i < general.size(); ++i) general[i] = cpu.*general_registers[i];
  return std::tuple(cpu.rip, general, cpu.flags, cpu.vector_control, cpu.vectors, cpu.wide.masks,
                    cpu.wide.upper_halves, cpu.wide.others);
}

// Each byte as it was before its first use.
using TouchedBytes = std::map<std::uint64_t, std::byte>;

// False if the next instruction cannot be part of a cycle.
bool note_operands(const CpuState& cpu, TouchedBytes& touched) {
  const std::optional<NextInstruction> next = NextInstruction::of(cpu);
  const auto accesses = next ? next->accesses(cpu) : std::nullopt;
  if (!accesses) return false;
  for (const MemoryAccess& each : *accesses) {
    std::array<std::byte, 64> bytes{};
    if (!copy_from_program(std::span(bytes).first(each.size), each.address)) return false;
    for (std::size_t i = 0; i < each.size; ++i) touched.try_emplace(each.address + i, bytes[i]);
  }
  return true;
}

std::vector<SpinLoop::Range> ranges_of(const TouchedBytes& touched) {
  std::vector<SpinLoop::Range> ranges;
  for (const auto& [address, value] : touched) {
    if (ranges.empty() || ranges.back().address + ranges.back().size != address)
      ranges.push_back({address, 0});
    ++ranges.back().size;
  }
  return ranges;
}

// False if the next instruction is another one.
bool skip_pause(CpuState& cpu) noexcept {
  const std::uint64_t next = after_patched_pause(cpu.rip);
  if (next != 0) cpu.rip = next;
  return next != 0;
}

// Programs have the same offsets in each home.
constexpr std::uint64_t offset_mask = (std::uint64_t{1} << 36U) - 1;
thread_local std::unordered_map<std::uint64_t, std::size_t> known_lengths;

void remember(std::span<const std::uint64_t> path) {
  constexpr std::size_t addresses_max = 65'536;
  if (known_lengths.size() > addresses_max) known_lengths.clear();
  for (const std::uint64_t each : path) known_lengths[each & offset_mask] = path.size();
}

// Within a known cycle.
void run_instructions(CpuState& cpu, std::size_t count) noexcept {
  for (std::size_t i = 0; i < count; ++i) {
    if (!skip_pause(cpu)) run_one_instruction(cpu);
  }
}

// A loop can call a function twice, as it does for two locks, so a repeated address is not always
// the end of an iteration. The rarest address of several iterations is. 0 if all are equally
// frequent, or if the path has no two iterations.
std::uint64_t rarest_of(std::span<const std::uint64_t> path) {
  std::map<std::uint64_t, std::size_t> counts;
  for (const std::uint64_t each : path) ++counts[each];
  if (counts.empty()) return 0;
  const auto [rarest, commonest] =
      std::ranges::minmax_element(counts, {}, &decltype(counts)::value_type::second);
  return rarest->second > 1 && commonest->second > rarest->second + 1 ? rarest->first : 0;
}

bool is_at_atomic(const CpuState& cpu) noexcept {
  const std::optional<NextInstruction> next = NextInstruction::of(cpu);
  return next && next->is_atomic();
}

std::size_t count_atomics(CpuState cpu, std::span<const std::uint64_t> path) noexcept {
  std::size_t count = 0;
  for (const std::uint64_t each : path) {
    cpu.rip = each;
    if (is_at_atomic(cpu)) ++count;
  }
  return count;
}

}  // namespace

CpuStop run_to_atomic(CpuState& cpu, std::size_t skipped, std::size_t& steps_left) {
  for (; steps_left > 0 && (cpu.flags & trap_flag) == 0; --steps_left) {
    if (!skip_pause(cpu)) {
      const std::optional<NextInstruction> next = NextInstruction::of(cpu);
      if (is_patched_rdtsc(cpu.rip) || !next || !next->accesses(cpu)) break;
      const CpuStop stop = run_one_instruction(cpu);
      if (stop.reason != CpuStop::Reason::stepped) return stop;
    }
    if (is_at_atomic(cpu) && skipped-- == 0) return {CpuStop::Reason::stepped, {}};
  }
  return {CpuStop::Reason::stalled, {}};
}

std::size_t SpinLoop::known_length(std::uint64_t address) noexcept {
  const auto found = known_lengths.find(address & offset_mask);
  return found == known_lengths.end() ? 0 : found->second;
}

void SpinLoop::forget(std::size_t length) noexcept {
  std::erase_if(known_lengths, [length](const auto& each) { return each.second == length; });
}

CpuStop SpinLoop::search(CpuState& cpu, std::size_t most, bool skips_pauses) {
  const CpuStop not_found{CpuStop::Reason::stalled, {}};
  if (cpu.has_all_registers == 0 || (cpu.flags & trap_flag) != 0) return not_found;
  const auto first = register_state(cpu);
  TouchedBytes touched;
  std::vector<std::uint64_t> path;
  for (length_ = 1; length_ <= most; ++length_) {
    path.push_back(cpu.rip);
    if (!skips_pauses || !skip_pause(cpu)) {
      if (is_patched_rdtsc(cpu.rip) || !note_operands(cpu, touched)) break;
      const CpuStop stop = run_one_instruction(cpu);
      if (stop.reason != CpuStop::Reason::stepped) return stop;
    }
    if (cpu.rip != std::get<0>(first) || register_state(cpu) != first) continue;
    ranges_ = ranges_of(touched);
    if (!std::ranges::equal(read_ranges(), touched, {}, {}, &TouchedBytes::value_type::second))
      continue;
    remember(path);
    atomics_ = count_atomics(cpu, path);
    go_to_smallest_state(cpu);
    return {CpuStop::Reason::spins, {}};
  }
  rarest_ = rarest_of(path);
  return not_found;
}

CpuStop SpinLoop::search_counting(CpuState& cpu, std::size_t most) {
  std::vector<std::uint64_t> path;
  std::uint64_t start = std::exchange(rarest_, 0);
  do {
    if (cpu.rip == start) {
      path.clear();
      start = 0;
    }
    const std::optional<NextInstruction> next = NextInstruction::of(cpu);
    if (path.size() == most || !next || !next->accesses(cpu) || (cpu.flags & trap_flag) != 0)
      return {CpuStop::Reason::stalled, {}};
    path.push_back(cpu.rip);
    const CpuStop stop = run_one_instruction(cpu);
    if (stop.reason != CpuStop::Reason::stepped) return stop;
  } while (start != 0 || cpu.rip != path.front());
  const CountingLoop loop = follow_counting_loop(cpu, path);
  if (loop.stop.reason != CpuStop::Reason::spins) return loop.stop;
  ranges_.clear();
  for (const MemoryAccess& each : loop.watched) ranges_.push_back({each.address, each.size});
  content_ = read_ranges();
  remember(path);
  length_ = path.size();
  atomics_ = count_atomics(cpu, path);
  kind_ = Kind::counts;
  return loop.stop;
}

void SpinLoop::go_to_smallest_state(CpuState& cpu) {
  auto smallest = std::pair(register_state(cpu), read_ranges());
  std::size_t steps_to_it = 0;
  kind_ = Kind::reads;
  for (std::size_t steps = 1; steps <= length_; ++steps) {
    run_instructions(cpu, 1);
    auto state = std::pair(register_state(cpu), read_ranges());
    if (state.second != smallest.second) kind_ = Kind::changes_memory;
    if (state >= smallest) continue;
    smallest = std::move(state);
    steps_to_it = steps;
  }
  run_instructions(cpu, steps_to_it);
  content_ = std::move(smallest.second);
}

void SpinLoop::turn(CpuState& cpu) {
  if (kind_ == Kind::reads) return;
  if (kind_ == Kind::counts && atomics_ == 0) return run_instructions(cpu, length_);
  const std::uint64_t choice = mix64(++turns_);
  if (atomics_ == 0) {
    run_instructions(cpu, choice % length_);
  } else {
    std::size_t steps_left = 2 * length_;
    run_to_atomic(cpu, choice % atomics_, steps_left);
  }
  content_ = read_ranges();
}

// Empty if some of it was unmapped.
std::vector<std::byte> SpinLoop::read_ranges() const {
  std::vector<std::byte> content;
  for (const Range& each : ranges_) {
    content.resize(content.size() + each.size);
    if (!copy_from_program(std::span(content).last(each.size), each.address)) return {};
  }
  return content;
}

}  // namespace piccolo::posix
