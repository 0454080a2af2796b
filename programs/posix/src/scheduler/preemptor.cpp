#include "scheduler/preemptor.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "machine/call_names.hpp"
#include "machine/debug_hooks.hpp"
#include "machine/next_instruction.hpp"
#include "machine/out_of_line.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "process/process_tree.hpp"
#include "scheduler/explanation.hpp"
#include "scheduler/time_slice.hpp"

namespace piccolo::posix {
namespace {

using piccolo::detail::Preemptions;

// Such a thread, like that of a shell, only continues when another process has ended.
bool waits_for_child(const Thread& thread) noexcept {
  const std::uint64_t call = thread.cpu.rax;
  return thread.is_parked() && thread.cpu.has_all_registers == 0 &&
         (call == SYS_wait4 || call == SYS_waitid || call == SYS_rt_sigsuspend ||
          thread.started_child != 0);
}

// The call has just ended. A wait of futex(2) returns 0.
bool has_woken_thread(const Thread& thread, std::uint64_t call) noexcept {
  return (call == SYS_futex || call == SYS_clone || call == SYS_clone3) &&
         static_cast<std::int64_t>(thread.cpu.rax) > 0;
}

}  // namespace

Preemptor::Preemptor(Process& process, Thread& thread)
    : process_(process),
      thread_(thread),
      scheduler_(Scheduler::of(process.env)),
      host_(host_state<Host>(process.env)),
      is_spared_(process.tree.settings.lock_delay_max.count() <= 0 ||
                 scheduler_.plan.spared.contains(Preemptions::process_of(process.env))) {
  if (!host_->began) host_->began = Preemptions::now(process.env).value_or(Duration(0));
}

Preemptor::~Preemptor() = default;

// ---- running ----

void Preemptor::prepare_to_run() {
  if (process_.is_linking()) return;
  if (host_->unobserved != 0) {
    Preemptions::count_effects(process_.env, std::exchange(host_->unobserved, 0));
    ++host_->observations;
  }
  std::erase_if(host_->explanations, [](const auto& each) { return each.expired(); });
  for (const auto& each : host_->explanations) each.lock()->thread_runs(process_, thread_);
  if (has_breakpoints() && !scheduler_.has_breakpoints(*process_.memory, samples_code()))
    scheduler_.set_breakpoints(*process_.memory, samples_code(), thread_.cpu.rip);
}

bool Preemptor::repairs(const CpuFault& fault) {
  if (fault.signal != SIGSEGV) return false;
  if (fault.code == SI_KERNEL) return scheduler_.repair_copy(*process_.memory, thread_.cpu.rip);
  const auto* const code = process_.memory->areas().find(fault.address);
  CommonPages* const pages = code != nullptr ? code->second.common.get() : nullptr;
  if (pages == nullptr || !pages->breakpoints.is_deferred()) return false;
  if (has_breakpoints())
    scheduler_.set_breakpoints(*process_.memory, samples_code(), fault.address);
  if (pages->breakpoints.is_deferred()) pages->clear_breakpoints();  // another process wants them
  return true;
}

// Such as `etcdctl`, whose threads are not under test. Processes with shared memory can be, as
// those of `sqlite3` are.
bool Preemptor::is_short_tool() const {
  const std::string& path = process_.executable.content->path;
  const Duration age = process_.env.clock.now() - process_.started_at;
  return age < Scheduler::window_length && !process_.memory->has_shared_memory &&
         !scheduler_.plan.is_stress_test &&
         scheduler_.plan.clients.contains(Preemptions::process_of(process_.env)) &&
         (path.starts_with("/usr/bin/") || path.starts_with("/bin/"));
}

// It holds for a whole window, or the count of a pass would not be exact.
bool Preemptor::samples_code() {
  if (std::exchange(judged_window_, scheduler_.window()) != scheduler_.window()) {
    samples_code_ = !scheduler_.plan.trusted.contains(Preemptions::process_of(process_.env)) &&
                    !is_short_tool();
  }
  return samples_code_;
}

bool Preemptor::has_breakpoints() {
  return process_.memory->is_concurrent && !is_spared_ && scheduler_.advance(process_.env) &&
         (samples_code() || scheduler_.listed.has_code_points());
}

const CodePoint* Preemptor::breakpoint() const noexcept {
  const auto* const code = process_.memory->areas().find(thread_.cpu.rip);
  if (code == nullptr || code->second.common == nullptr) return nullptr;
  return code->second.common->breakpoints.find(thread_.cpu.rip);
}

bool Preemptor::is_in_runtime() const {
  const auto& [begin, code] = *process_.memory->areas().find(thread_.cpu.rip);
  return code.object != nullptr &&
         scheduler_.code_of(code.object).origin_at(thread_.cpu.rip - begin + code.offset) ==
             CodeOrigin::runtime;
}

bool Preemptor::is_in_go() const {
  const auto* const code = process_.memory->areas().find(thread_.cpu.rip);
  return code != nullptr && code->second.object != nullptr &&
         scheduler_.code_of(code->second.object).is_go();
}

// False if no explanation watches the next instruction.
bool Preemptor::note_instruction() {
  bool is_watched = false;
  for (const auto& each : host_->explanations) {
    const std::shared_ptr<Explanation> explanation = each.lock();
    if (explanation == nullptr || !explanation->watches(thread_) || process_.is_linking()) continue;
    const std::optional<NextInstruction> next = NextInstruction::of(thread_.cpu);
    if (!next || !next->can_be_stepped() || !process_.memory->is_mapped(thread_.cpu.rip))
      return false;
    const auto accesses = is_in_runtime() ? std::nullopt : next->accesses(thread_.cpu);
    explanation->note_instruction(process_, thread_,
                                  accesses.value_or(std::vector<MemoryAccess>()));
    is_watched = true;
  }
  return is_watched;
}

CpuStop Preemptor::step_slowly() {
  CpuStop stop{CpuStop::Reason::stepped, {}};
  const CodePoint* const point =
      std::exchange(resumes_at_, 0) == thread_.cpu.rip ? breakpoint() : nullptr;
  if (point != nullptr) {
    const Breakpoints& all =
        process_.memory->areas().find(thread_.cpu.rip)->second.common->breakpoints;
    all.lift(*point);
    const bool needs_step = !host_->explanations.empty() || debug_hooks != nullptr;
    if (const auto next = needs_step ? std::nullopt : NextInstruction::of(thread_.cpu)) {
      all.put_back(*point);
      if (const std::optional<CpuStop> later = run_out_of_line(thread_.cpu, *next)) return *later;
      all.lift(*point);
    }
    note_instruction();
    stop = run_one_instruction(thread_.cpu);
    all.put_back(*point);
  }
  while (stop.reason == CpuStop::Reason::stepped && note_instruction()) {
    stop = run_one_instruction(thread_.cpu);
    if (stop.reason == CpuStop::Reason::stalled)
      stop.reason = CpuStop::Reason::stepped;  // it has read a clock
  }
  return stop;
}

// ---- passes ----

std::uint64_t Preemptor::count(std::uint64_t key) {
  if (std::exchange(window_, scheduler_.window()) != scheduler_.window()) counts_.clear();
  return counts_.add(key);
}

bool Preemptor::is_listed(PointId point) {
  if (scheduler_.listed.empty()) return false;
  const auto* const listed =
      scheduler_.listed.pass(point, Preemptions::process_of(process_.env), thread_.id);
  if (listed != nullptr) due_ = {*listed, {}, true};
  return listed != nullptr;
}

bool Preemptor::has_rival(bool must_be_runnable) const {
  return std::ranges::any_of(process_.table.processes(), [&](const auto& process) {
    return std::ranges::any_of(process.second->threads(), [&](const Thread& each) {
      return &each != &thread_ && !(must_be_runnable ? each.is_parked() : waits_for_child(each));
    });
  });
}

// The choice depends on the point, the thread's last system calls, and how often it has passed the
// point after the same calls. So other code, and earlier windows, do not affect it.
bool Preemptor::is_chosen(PointId point, std::uint64_t key, PreemptionRate rate) {
  // Delays take at most a quarter of a host's time, apart from a few in a row.
  constexpr int time_per_delay = 4;
  constexpr int delays_in_a_row = 3;
  last_count_ = count(mix(point.name, point.offset));
  const std::uint64_t context = mix(key, recent_calls_);
  const std::uint64_t passes = count(context);
  const Random& of_node = process_.env.random;
  const auto window = static_cast<std::uint64_t>(window_.count());
  Draws random = of_node.stream("preemption", mix(mix(context, passes), thread_.lineage + window));
  const SchedulingPolicy& policy = scheduler_.policy;
  if (!rate.preempts(random, passes) || !scheduler_.has_random_left()) return false;
  if (policy.spares_half && of_node.stream("priority", thread_.lineage).chance(1, 2)) return false;
  if (!has_rival(false)) return false;
  const Duration longest = process_.tree.settings.lock_delay_max;
  const Duration paid_until = std::max(host_->delays_paid_until, scheduler_.now());
  const bool can_delay =
      (paid_until - scheduler_.now()) / (time_per_delay * delays_in_a_row) < longest;
  const Duration length =
      policy.length(random, can_delay ? longest / rate.shortening : Duration(0), has_rival(true));
  // Delays that overlap count once.
  const Duration delayed_until = std::max(host_->delayed_until, scheduler_.now());
  host_->delayed_until = std::max(delayed_until, scheduler_.now() + length);
  host_->delays_paid_until = paid_until + time_per_delay * (host_->delayed_until - delayed_until);
  due_ = {{Preemptions::process_of(process_.env),
           thread_.id,
           {},
           false,
           std::max(window_, *host_->began),
           last_count_,
           length},
          {}};
  return true;
}

// A process with one thread can only race in shared memory.
bool Preemptor::can_race_at(const CodePoint& point) const {
  constexpr std::uint64_t near_stack_pointer = 4096;
  const bool has_threads = process_.threads().size() > 1;
  if (point.access == Instruction::Access::call) return has_threads;
  const std::optional<NextInstruction> next = NextInstruction::of(thread_.cpu);
  const auto accesses = next ? next->accesses(thread_.cpu) : std::nullopt;
  if (!accesses || accesses->empty()) return false;
  const std::uint64_t address = accesses->front().address;
  const auto* const area = process_.memory->areas().find(address);
  if (area == nullptr || (area->second.is_shared && area->second.may_write)) return area != nullptr;
  return has_threads && (area->second.protection & PROT_WRITE) != 0 &&
         (point.access == Instruction::Access::atomic ||
          address - (thread_.cpu.rsp - 128) >= near_stack_pointer);
}

bool Preemptor::stops_at_breakpoint() {
  const Area& code = process_.memory->areas().find(thread_.cpu.rip)->second;
  const CodePoint point = *breakpoint();
  const Breakpoints& all = code.common->breakpoints;
  if (!has_breakpoints()) {
    code.common->clear_breakpoints();  // they are those of another process with the same code
    return false;
  }
  all.lift(point);
  const std::string& file = scheduler_.name_of(code.object);
  const PointId id = PointId::in_file(file, point.offset);
  bool stops = is_listed(id);
  if (samples_code() && scheduler_.is_sampled(code.object, point)) {
    const SchedulingPolicy& policy = scheduler_.policy;
    const bool can_race = can_race_at(point);
    const PreemptionRate rate =
        point.synchronises && policy.at_atomics ? policy.at_atomics : policy.at_accesses;
    if (is_chosen(id, mix(id.name, point.key), can_race && !stops ? rate : PreemptionRate())) {
      due_.what.point = fmt::format("{}+{:#x}", file, point.offset);
      stops = true;
    }
    scheduler_.charge(id, last_count_);
    if (!can_race && !point.synchronises) scheduler_.drop(id);
  }
  if (scheduler_.listed.waits_at(id) ||
      (samples_code() && scheduler_.is_sampled(code.object, point)))
    all.put_back(point);
  resumes_at_ = thread_.cpu.rip;
  return stops;
}

bool Preemptor::stops_at_call(std::uint64_t call, bool is_after) {
  constexpr std::uint64_t most_calls = 512;
  if (is_after && !scheduler_.plan.stalls.empty() && !reads_clock(call) && begins_stall())
    return true;
  if (is_spared_ || call >= most_calls) return false;
  // Most readings of a clock never come here; see `FastClock`.
  const bool is_random = !reads_clock(call);
  if (!is_random && !waits_at_clocks()) return false;
  if (is_after && is_random) {
    recent_calls_ = (recent_calls_ * most_calls + call) % (most_calls * most_calls * most_calls);
    scheduler_.count_call();
  }
  const SchedulingPolicy& policy = scheduler_.policy;
  const bool has_woken = is_after && policy.at_wakes && has_woken_thread(thread_, call);
  PreemptionRate rate = has_woken ? policy.at_wakes : policy.at_calls;
  if (!is_random || !scheduler_.has_random_left()) rate = {};
  if ((!rate && scheduler_.plan.listed.empty()) || !scheduler_.advance(process_.env)) return false;
  const PointId id = PointId::of_call(call, is_after);
  const bool stops = is_listed(id);
  if (!rate || !is_chosen(id, id.name + id.offset, stops ? PreemptionRate() : rate)) return stops;
  due_.what.point = call_name(call);
  due_.what.is_after = is_after;
  return true;
}

// ---- preemptions ----

// Returns its index in `Preemptions::made`, which may lack it.
std::size_t Preemptor::record() {
  constexpr std::size_t most_explained = 16;
  Preemptions& plan = scheduler_.plan;
  const std::size_t index = plan.made.size();
  due_.at = TimePoint(scheduler_.now());
  if (!due_.is_listed) ++scheduler_.random_made;
  Preemptions::count(process_.env, due_.what.length);
  if (index >= Preemptions::made_max) return index;
  plan.made.push_back(due_);
  if (due_.is_listed && plan.explains && plan.listed.size() <= most_explained) {
    explanation_ = std::make_shared<Explanation>(
        process_, thread_, is_in_go(),
        [&plan, index](auto lines) { plan.made[index].explanation = std::move(lines); });
    host_->explanations.push_back(explanation_);
  }
  return index;
}

bool Preemptor::begins_stall() {
  const auto found = scheduler_.plan.stalls.find(Preemptions::process_of(process_.env));
  if (found == scheduler_.plan.stalls.end() || found->second.calls_left == 0) return false;
  if (--found->second.calls_left != 0) return false;
  Preemptions::count_stall(process_.env);
  return is_stalled_ = true;
}

Duration Preemptor::rest_of_stall() const {
  const auto found = scheduler_.plan.stalls.find(Preemptions::process_of(process_.env));
  if (found == scheduler_.plan.stalls.end() || found->second.calls_left != 0 ||
      process_.has_ended() || thread_.ended)
    return Duration(0);
  return found->second.until - Preemptions::now(process_.env).value_or(found->second.until);
}

// No signal ends it, except one that ends the process.
Task<void> Preemptor::sleep(Duration length) {
  const TimePoint until = process_.env.clock.now() + length;
  while (process_.env.clock.now() < until && !process_.has_ended() && !thread_.ended) {
    thread_.end_wait();
    thread_.wait_until(until);
    const Result<void> woken = co_await thread_.park();
    if (!woken) process_.exit(1);  // another thread has thrown an exception
  }
  thread_.end_wait();
}

Task<void> Preemptor::wait() {
  if (std::exchange(is_stalled_, false)) {
    constexpr Duration step = std::chrono::milliseconds(100);  // the fault can be healed early
    while (rest_of_stall().count() > 0) co_await sleep(std::min(rest_of_stall(), step));
    co_return;
  }
  Preemptions& plan = scheduler_.plan;
  explanation_.reset();
  const std::size_t index = record();
  const auto made = [&]() -> const Preemptions::Made& {
    return index < plan.made.size() ? plan.made[index] : due_;
  };
  if (plan.began) plan.began(made());
  if (due_.is_listed && debug_hooks != nullptr) {
    debug_hooks->thread_is_preempted(
        process_, thread_,
        fmt::format("the thread is preempted for {}", format_duration(due_.what.length)));
  }
  const std::uint64_t observations = host_->observations;
  ++host_->unobserved;
  co_await sleep(due_.what.length);
  if (host_->observations == observations) --host_->unobserved;
  if (explanation_ != nullptr && !process_.has_ended()) explanation_->resume(process_);
  if (plan.ended) plan.ended(made());
}

}  // namespace piccolo::posix
