#include "starts/start_cache.hpp"

#include <algorithm>
#include <utility>

#include "memory/memory_use.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/os/resources.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

// With a worker for each CPU, all caches together take at most a quarter of the memory.
std::uint64_t bytes_of_start_cache() {
  constexpr std::uint64_t most = 768 * layout::mebibyte;
  return std::min(most, os::shared_memory_limit().bytes / 4 / os::usable_cpus());
}

}  // namespace

StartKey::StartKey(const Process& process, const PreparedProgram& program,
                   const StartWorld& in_world)
    : world(in_world),
      place(process.memory->home()->place()),
      process_id(process.id),
      last_id(process.table.last_id()),
      blocked_signals(process.threads().front().blocked_signals),
      host_memory(detail::host_limits(process.env).memory),
      thread_name(process.name()),
      arguments(process.started_with.arguments),
      environment(without_seed(process.started_with.environment)),
      link_inputs(process.link_inputs),
      linked_files(program.files) {}

StartCache& StartCache::of_thread() {
  thread_local StartCache cache;
  return cache;
}

std::shared_ptr<const SavedStart> StartCache::find(const StartKey& key) {
  const auto found = std::ranges::find(entries_, key, &Entry::key);
  if (found == entries_.end()) return nullptr;
  entries_.splice(entries_.begin(), entries_, found);
  return found->start;
}

void StartCache::keep(StartKey key, std::shared_ptr<const SavedStart> start) {
  std::uint64_t bytes = start->process == nullptr ? 0 : private_bytes(*start->process->memory);
  for (const RecordedCall& each : start->calls) bytes += sizeof each + each.inputs.size();
  entries_.remove_if([&key](const Entry& each) { return each.key == key; });
  entries_.push_front({std::move(key), std::move(start), bytes});
  constexpr std::size_t entries_max = 64;  // each has up to some hundred real mappings
  static const std::uint64_t bytes_max = bytes_of_start_cache();
  std::uint64_t sum = 0;
  std::size_t count = 0;
  const auto is_beyond_limits = [&](const Entry& each) {
    return (sum += each.bytes) > bytes_max || ++count > entries_max;
  };
  entries_.erase(std::ranges::find_if(entries_, is_beyond_limits), entries_.end());
}

std::size_t StartCache::likely_modules(const StartInfo& program) const {
  const auto found = std::ranges::find_if(entries_, [&program](const Entry& each) {
    return each.start->process != nullptr && each.key.arguments == program.arguments;
  });
  return found == entries_.end() ? 0 : found->start->process->modules;
}

}  // namespace piccolo::posix
