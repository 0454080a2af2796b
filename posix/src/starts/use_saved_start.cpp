#include "starts/use_saved_start.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "piccolo/net_sim/detail/dates.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/net_sim/detail/saved_starts.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "process/process_tree.hpp"
#include "process/program_name.hpp"
#include "starts/call_kinds.hpp"
#include "starts/rehearsal.hpp"
#include "starts/start_cache.hpp"

namespace piccolo::posix {
namespace {

using piccolo::detail::SavedStarts;

// What a run knows of the starts of its nodes and clients.
struct StartAttempts {
  static StartAttempts& of(SavedStarts& run) {
    if (run.attempts == nullptr) run.attempts = std::make_shared<StartAttempts>();
    return *static_cast<StartAttempts*>(run.attempts.get());
  }

  using Program = std::pair<ProcessId, std::string>;
  std::map<Program, std::uint64_t> counts;  // by the name of the interpreter
  std::set<Program> unsuitable;             // by that of the script
};

// A start may neither meet a signal, a lock or a limit, nor see a time after the true one.
bool can_start_in(Process& process, const StartWorld& world) {
  const std::uint64_t threads_max = std::min<std::uint64_t>(
      detail::host_limits(process.env).processes, process.identity.limit(RLIMIT_NPROC));
  return process.threads().size() == 1 && !process.may_have_signal(process.threads().front()) &&
         process.files.record_locks == nullptr &&
         process.table.thread_count() + threads_of_start_max < threads_max &&
         process.table.has_fresh_ids(threads_of_start_max) &&
         process.clocks.peek(ClockBase::wall) >= world.wall;
}

// Later starts see a later time, because programs use it to tell their incarnations apart.
StartWorld world_of(const Process& process, std::uint64_t key, std::uint64_t number) {
  const bool has_rebooted = last_boot(process.env).reboots > 0;
  return {mix(key, number), has_rebooted ? Clocks::uptime_after_reboot : Clocks::uptime_at_start,
          detail::wall_start_of(process.env).time_since_epoch() +
              number * std::chrono::milliseconds(1)};
}

bool still_holds(Process& process, const StartWorld& world, const SavedStart& start) {
  StartTransaction transaction(process, world);
  return std::ranges::all_of(start.calls,
                             [&](const RecordedCall& each) { return transaction.replay(each); });
}

std::shared_ptr<const SavedStart> find_or_rehearse(Process& process, const StartWorld& world,
                                                   const PreparedProgram* program) {
  if (program == nullptr) return std::make_shared<SavedStart>(rehearse_start(process, world, 0));
  StartCache& cache = StartCache::of_thread();
  StartKey key(process, *program, world);
  std::shared_ptr<const SavedStart> start = cache.find(key);
  if (start != nullptr && still_holds(process, world, *start)) return start;
  start = std::make_shared<SavedStart>(
      rehearse_start(process, world, cache.likely_modules(process.started_with)));
  cache.keep(std::move(key), start);
  return start;
}

// False, without an effect, if a call has needed the memory or the thread that it had.
bool repeat_changes(Process& process, const StartWorld& world, const SavedStart& start) {
  StartTransaction transaction(process, world);
  for (const RecordedCall& each : std::span(start.calls).first(start.process->calls)) {
    if (each.changes_state && !transaction.replay(each)) return false;
  }
  transaction.commit();
  return true;
}

void continue_from(Process& process, const StartWorld& world, const SavedProcess& saved) {
  process.memory.reset();
  process.memory = saved.memory->start_copy();
  write_seed(process, saved.seed_copies);
  process.clocks.advance_to(ClockBase::monotonic, world.monotonic + saved.elapsed);
  process.clocks.advance_to(ClockBase::wall, world.wall + saved.elapsed);
  Thread& first = process.threads().front();
  for (const SavedThread& each : saved.threads) {
    Thread& thread = &each == saved.threads.data() ? first : process.add_thread(first);
    each.restore(thread);
    thread.cpu.random_number = process.random.next();
    if (&thread == &first) continue;
    thread.lineage = mix(first.lineage, ++first.clones);
    process.tree.start(process, thread);
  }
}

}  // namespace

void use_saved_start(Process& process) {
  process.is_just_linked = false;
  const std::shared_ptr<const PreparedProgram> program = std::move(process.copied_program);
  SavedStarts& run = SavedStarts::of(process.env);
  const std::string_view interpreter = module_loader_of(process.started_with);
  if (!run.epoch || interpreter.empty()) return;
  StartAttempts& attempts = StartAttempts::of(run);
  const ProcessId owner = piccolo::detail::Preemptions::process_of(process.env);
  const std::string name = program_name(process.started_with);
  if (attempts.unsuitable.contains({owner, name})) return;
  const std::uint64_t number = attempts.counts[{owner, std::string(interpreter)}]++;
  const StartWorld world =
      world_of(process, mix(mix(*run.epoch, owner), site_hash(interpreter)), number);
  if (number >= SavedStarts::per_program_max || !can_start_in(process, world)) return;
  // Whether a start is rehearsed depends on the cache, so the faults that it meets must not count.
  const FaultCounts counts = SavedStarts::fault_counts(process.env);
  const std::shared_ptr<const SavedStart> start = find_or_rehearse(process, world, program.get());
  SavedStarts::fault_counts(process.env) = counts;
  if (start->process == nullptr || !repeat_changes(process, world, *start)) {
    attempts.unsuitable.emplace(owner, name);
    return;
  }
  continue_from(process, world, *start->process);
  ++run.used;
  ++run.used_by[owner];
  process.env.log.debug("`{}` continues from a saved start, after {} modules", name,
                        start->process->modules);
}

}  // namespace piccolo::posix
